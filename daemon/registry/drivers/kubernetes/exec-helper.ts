// Runs the exec helper of a kubeconfig like kubectl, but without a terminal.

import { spawn } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, isAbsolute, resolve } from 'node:path';
import * as z from 'zod';
import { errorCode, errorMessage } from '../../../../proto/error-message.ts';
import { isSecretName, redact } from '../../../../proto/text/redact.ts';
import { valuesIn } from './kubeconfig-file.ts';
import type { ExecHelper, KubeContext } from './kubeconfig.ts';
import { pemOf } from './material.ts';
import type { Credential } from './renewal.ts';

/** A helper may wait for somebody to log in with a browser. kubelogin does so for this long. */
const timeoutMs = 180_000;
const maxOutputLength = 1_048_576;
/** The extension of a cluster that is meant for helpers. */
const extensionName = 'client.authentication.k8s.io/exec';

const outputShape = z.object({
  status: z.object({
    token: z.string().optional(),
    clientCertificateData: z.string().optional(),
    clientKeyData: z.string().optional(),
    expirationTimestamp: z.string().optional(),
  }),
});

/** `signal` ends the helper. Errors contain neither its secret arguments nor its output. */
export async function runHelper(
  context: KubeContext,
  helper: ExecHelper,
  signal: AbortSignal,
): Promise<Credential> {
  const { command, apiVersion, provideClusterInfo, installHint, interactiveMode } = helper;
  const cluster = provideClusterInfo === true ? clusterInfoOf(context) : undefined;
  const info = { apiVersion, kind: 'ExecCredential', spec: { interactive: false, cluster } };
  try {
    return credentialIn(await runForOutput(helper, JSON.stringify(info), signal));
  } catch (error) {
    const reason = redact(errorMessage(error), secretsOf(helper)).slice(0, 500);
    const hint = installHint === undefined ? '' : ` (${installHint.trim()})`;
    const terminal =
      interactiveMode === 'Always'
        ? '; it needs a terminal (interactiveMode: Always), which the syncer does not have: ' +
          'run kubectl once if the helper keeps its result, or use a token'
        : '';
    // oxlint-disable-next-line preserve-caught-error -- it contains the arguments and the output of the helper
    throw new Error(
      `the login helper '${command}' of the kubeconfig failed: ${reason}${hint}${terminal}`,
    );
  }
}

function clusterInfoOf({ server, ca, insecure, serverName, origin }: KubeContext): object {
  const authority = pemOf(ca);
  const cluster = origin?.cluster;
  return {
    server,
    'tls-server-name': serverName,
    'insecure-skip-tls-verify': insecure === true || undefined,
    'certificate-authority-data': authority && Buffer.from(authority).toString('base64'),
    'proxy-url': cluster?.['proxy-url'],
    'disable-compression': cluster?.['disable-compression'] === true || undefined,
    config: cluster?.extensions.find(({ name }) => name === extensionName)?.extension ?? null,
  };
}

async function runForOutput(
  helper: ExecHelper,
  info: string,
  signal: AbortSignal,
): Promise<string> {
  const program = programOf(helper);
  const variables = Object.fromEntries(helper.env.map(({ name, value }) => [name, value]));
  // Node starts a batch file only through the shell.
  const shell = process.platform === 'win32' && /\.(?:cmd|bat)$/i.test(program);
  const line = [program, ...helper.args].map((word) => `"${word.replaceAll('"', '""')}"`).join(' ');
  const late = AbortSignal.timeout(timeoutMs);
  const ended = AbortSignal.any([signal, late]);
  const child = spawn(shell ? line : program, shell ? [] : helper.args, {
    env: { ...process.env, ...variables, KUBERNETES_EXEC_INFO: info },
    stdio: ['ignore', 'pipe', 'pipe'],
    windowsHide: true,
    shell,
    signal: ended,
    killSignal: 'SIGKILL',
  });
  const printed = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (chunk: string) => {
      if (printed[name].length < maxOutputLength) printed[name] += chunk;
    });
  }
  try {
    // A browser that the helper has started may keep stderr open, so its end is not awaited.
    await Promise.all([once(child, 'exit'), once(child.stdout, 'end', { signal: ended })]);
  } catch (error) {
    if (errorCode(error) === 'ENOENT')
      throw new Error(`${notFound(program)}: ENOENT`, { cause: error });
    if (!late.aborted) throw error;
    throw new Error(`it did not end within ${timeoutMs / 1_000} s: ${printed.stderr.trim()}`, {
      cause: error,
    });
  } finally {
    // One more turn, in which the rest of stderr arrives.
    await new Promise(setImmediate);
    child.stdout.destroy();
    child.stderr.destroy();
  }
  if (child.exitCode === 0) return printed.stdout;
  throw new Error(printed.stderr.trim() || `it ended with ${child.exitCode ?? child.signalCode}`);
}

/**
 * A path is relative to the folder of the kubeconfig. Like kubectl, this looks for a plain name in our
 * own PATH, whereas Node would only look in the helper's.
 */
function programOf({ command, folder }: ExecHelper): string {
  const isPath = /[/\\]/.test(command);
  const folders = isPath ? [folder] : (process.env.PATH ?? '').split(delimiter).filter(Boolean);
  const endings = process.platform === 'win32' ? ['.exe', '.com', '.cmd', '.bat', ''] : [''];
  const paths = folders.flatMap((each) => endings.map((end) => resolve(each, command + end)));
  return paths.find(isProgram) ?? (isPath ? resolve(folder, command) : command);
}

function notFound(program: string): string {
  const remedy = 'install it, or write its absolute path as exec.command in the kubeconfig';
  const shown = (process.env.PATH ?? '').replace(/(?<=^.{250}).+/, '…');
  if (!isAbsolute(program)) return `it is not on the syncer's PATH (${shown}); ${remedy}`;
  return isProgram(program)
    ? `the interpreter in the first line of ${program} does not exist`
    : `${program} does not exist; ${remedy}`;
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Throws without quoting the output, as a parser would. */
function credentialIn(output: string): Credential {
  let status;
  try {
    ({ status } = outputShape.parse(valuesIn(output)));
  } catch {
    throw new Error('it did not print an ExecCredential in JSON');
  }
  const { token, clientCertificateData: cert, clientKeyData: key } = status;
  if (token === undefined && (cert === undefined || key === undefined)) {
    throw new Error('it gave neither a token nor a certificate with its key');
  }
  // A proxy may refuse an expired certificate without a 401. Go writes no time as the year 1.
  const times = [status.expirationTimestamp, cert && new X509Certificate(cert).validTo]
    .map((time) => Date.parse(time ?? ''))
    .filter((ms) => ms > 0);
  return { token: token?.trim(), cert, key, expiresMs: Math.min(...times) };
}

/** Returns the values that a helper is given under the name of a secret. Its usage text may repeat them. */
function secretsOf({ args, env }: ExecHelper): readonly string[] {
  const flags = args.map((word, at) => {
    const [name = '', value = args[at + 1] ?? ''] = word.split(/=(.*)/s);
    return { name: name.startsWith('-') ? name : '', value };
  });
  return [...flags, ...env].flatMap(({ name, value }) => (isSecretName(name) ? [value] : []));
}
