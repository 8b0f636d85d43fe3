// What the service module needs from the operating system. Tests pass their own.

import { spawn } from 'node:child_process';
import { statSync } from 'node:fs';
import path from 'node:path';
import { errorCode } from '../error-message.ts';
import type { Environment } from './paths.ts';

export interface CommandResult {
  /** `undefined` if the program could not be started, or did not end in time. */
  readonly code: number | undefined;
  readonly stdout: string;
  /** In the system's language: show it, never parse it. */
  readonly stderr: string;
}

export interface Host {
  readonly platform: NodeJS.Platform;
  readonly environment: Environment;
  readonly isRoot: boolean;
  /** Runs a program without a shell. Never rejects. */
  readonly run: (
    program: string,
    args: readonly string[],
    options?: { readonly mayPrompt: boolean },
  ) => Promise<CommandResult>;
  /** Also true for a file that this user may not open. */
  readonly exists: (file: string) => boolean;
}

const queryTimeoutMs = 15_000;
/** Long enough to type a password. */
const promptTimeoutMs = 180_000;

export function thisHost(environment: Environment = process.env): Host {
  return { platform: process.platform, environment, isRoot: process.getuid?.() === 0, run, exists };
}

/** Returns the full path of a Windows tool, because a bare name is looked up in the current directory first. */
export function system32({ environment }: Host, ...names: readonly string[]): string {
  return path.win32.join(environment.SystemRoot ?? 'C:\\Windows', 'System32', ...names);
}

/** Runs a PowerShell script. It is passed encoded, so that no command line parser changes its quotes. */
export function powerShell(
  host: Host,
  script: string,
  options?: { readonly mayPrompt: boolean },
): Promise<CommandResult> {
  const program = system32(host, 'WindowsPowerShell', 'v1.0', 'powershell.exe');
  const encoded = Buffer.from(script, 'utf16le').toString('base64');
  return host.run(program, ['-NoProfile', '-NonInteractive', '-EncodedCommand', encoded], options);
}

/** Returns a PowerShell string literal. PowerShell also ends one at a typographic quote. */
export function powerShellString(text: string): string {
  return `'${text.replaceAll(/['\u2018-\u201B]/g, '$&$&')}'`;
}

const run: Host['run'] = (program, args, options) =>
  new Promise((resolve) => {
    const mayPrompt = options?.mayPrompt === true;
    const child = spawn(program, args, {
      // In a terminal, polkit asks for the password there.
      stdio: [mayPrompt && process.platform !== 'win32' ? 'inherit' : 'ignore', 'pipe', 'pipe'],
      timeout: mayPrompt ? promptTimeoutMs : queryTimeoutMs,
      windowsHide: true,
    });
    let stdout = '';
    let stderr = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
    child.once('error', ({ message }) => resolve({ code: undefined, stdout, stderr: message }));
    child.once('close', (code) => resolve({ code: code ?? undefined, stdout, stderr }));
  });

function exists(file: string): boolean {
  try {
    statSync(file);
    return true;
  } catch (error) {
    return errorCode(error) === 'EPERM';
  }
}
