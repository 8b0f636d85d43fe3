// The login at the API server: the current content of the files with certificates and tokens, and
// the results of exec helpers.

import { execFile, type ExecFileException } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { promisify } from 'node:util';
import * as z from 'zod';
import { isSecretName, redact } from '../../../../proto/redact.ts';
import { readPem } from '../../../support/pem-file.ts';
import { trustSystemCas } from '../../../support/system-ca.ts';
import type { KubeContext, Material } from './kubeconfig.ts';

/**
 * After this time, files are read again, as in client-go, because the token of a pod is renewed
 * while it runs.
 */
const maxAgeMs = 60_000;
/** Timeout of an exec helper, which may have to call a cloud. */
const helperTimeoutMs = 30_000;
/** The result of a helper is renewed this long before it expires. */
const refreshMarginMs = 30_000;

/** The headers of each request, and the TLS settings of each connection. */
export interface Login {
  readonly headers: Readonly<Record<string, string>>;
  readonly tls: {
    readonly ca: string | undefined;
    readonly cert: string | undefined;
    readonly key: string | undefined;
    readonly servername: string | undefined;
    readonly rejectUnauthorized: boolean;
  };
}

export interface Logins {
  /**
   * Returns the current login. Rejects with an error that says what is wrong and how to correct it.
   */
  now(): Promise<Login>;
  /** Discards a login that the server has rejected. */
  refused(): void;
}

/** Returns the logins of one context. */
export function createLogins(context: KubeContext, nowMs: () => number): Logins {
  let cached: { readonly login: Promise<Login>; readonly untilMs: () => number } | undefined;

  const begin = (): Promise<Login> => {
    let untilMs = nowMs() + maxAgeMs;
    const login = make(context).then(({ expiresMs, ...made }) => {
      if (expiresMs !== undefined) untilMs = Math.max(nowMs() + 1_000, expiresMs - refreshMarginMs);
      return made;
    });
    login.catch(() => {
      cached = undefined;
    });
    cached = { login, untilMs: () => untilMs };
    return login;
  };
  return {
    now: () => (cached !== undefined && nowMs() < cached.untilMs() ? cached.login : begin()),
    refused() {
      cached = undefined;
    },
  };
}

async function make(
  context: KubeContext,
): Promise<Login & { readonly expiresMs: number | undefined }> {
  const { server, insecure, impersonate, basic } = context;
  const isVerified = server.startsWith('https:') && !insecure;
  if (isVerified && context.ca === undefined) trustSystemCas();
  const helped = context.exec === undefined ? undefined : await runHelper(context, context.exec);
  const token = helped?.token ?? textOf(context.token)?.trim();
  const authorization = token === undefined ? basic && `Basic ${basic}` : `Bearer ${token}`;
  return {
    headers: {
      ...(authorization === undefined ? {} : { authorization }),
      ...(impersonate === undefined ? {} : { 'impersonate-user': impersonate }),
    },
    tls: {
      ca: insecure ? undefined : pemOf(context.ca),
      cert: helped?.clientCertificateData ?? pemOf(context.cert),
      key: helped?.clientKeyData ?? pemOf(context.key),
      servername: context.serverName,
      rejectUnauthorized: !insecure,
    },
    // If a helper returns no expiry time, its result is used until the server rejects it.
    expiresMs:
      helped === undefined ? undefined : Date.parse(helped.expirationTimestamp ?? '9999-12-31'),
  };
}

const helped = z.object({
  status: z.object({
    token: z.string().optional(),
    clientCertificateData: z.string().optional(),
    clientKeyData: z.string().optional(),
    expirationTimestamp: z.string().optional(),
  }),
});

/**
 * Runs the helper of the kubeconfig, like kubectl. It must not ask questions, because nobody could
 * answer them.
 */
async function runHelper(
  { server, ca, insecure, serverName }: KubeContext,
  {
    command,
    args,
    env,
    apiVersion,
    provideClusterInfo,
    installHint,
    folder,
  }: NonNullable<KubeContext['exec']>,
) {
  const authority = pemOf(ca);
  const cluster = {
    server,
    ...(authority === undefined
      ? {}
      : { 'certificate-authority-data': Buffer.from(authority).toString('base64') }),
    ...(insecure ? { 'insecure-skip-tls-verify': true } : {}),
    ...(serverName === undefined ? {} : { 'tls-server-name': serverName }),
  };
  const spec = { interactive: false, ...(provideClusterInfo === true ? { cluster } : {}) };
  // A path is relative to the folder of the file. A plain name is searched in PATH.
  const program =
    /[/\\]/.test(command) && !isAbsolute(command) ? resolve(folder, command) : command;
  try {
    const { stdout } = await promisify(execFile)(program, args, {
      timeout: helperTimeoutMs,
      maxBuffer: 1_048_576,
      env: {
        ...process.env,
        ...Object.fromEntries(env.map(({ name, value }) => [name, value])),
        KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
      },
    });
    return credentialIn(stdout);
  } catch (error) {
    const reason = redact(helperFailure(error as ExecFileException), secretsOf(args, env));
    const hint = installHint === undefined ? '' : ` (${installHint.trim()})`;
    // eslint-disable-next-line preserve-caught-error -- it contains the arguments and the output of the helper
    throw new Error(
      `the login helper '${command}' of the kubeconfig failed: ${reason.slice(0, 500)}${hint}`,
    );
  }
}

/** Throws without quoting the output, as a parser would. */
function credentialIn(output: string): z.output<typeof helped>['status'] {
  let status;
  try {
    ({ status } = helped.parse(JSON.parse(output)));
  } catch {
    throw new Error('it did not print an ExecCredential in JSON');
  }
  if (status.token === undefined && status.clientCertificateData === undefined) {
    throw new Error('it gave neither a token nor a certificate');
  }
  return status;
}

/** Node's own message for a program that failed repeats its arguments. */
function helperFailure({ message, code, signal, killed, stderr = '' }: ExecFileException): string {
  if (!message.startsWith('Command failed')) return message;
  if (killed === true) return `it did not end within ${helperTimeoutMs / 1_000} s`;
  return stderr.trim() || `it ended with ${code ?? signal ?? 'an error'}`;
}

/** Returns the values that a helper is given under the name of a secret. Its usage text may repeat them. */
function secretsOf(
  args: readonly string[],
  env: NonNullable<KubeContext['exec']>['env'],
): readonly string[] {
  const flags = args.map((word, at) => {
    const [name = '', value = args[at + 1] ?? ''] = word.split(/=(.*)/s);
    return { name: name.startsWith('-') ? name : '', value };
  });
  return [...flags, ...env].flatMap(({ name, value }) => (isSecretName(name) ? [value] : []));
}

function textOf(from: Material | undefined): string | undefined {
  if (from === undefined) return undefined;
  return 'text' in from ? from.text : readFileSync(from.file, 'utf8');
}

function pemOf(from: Material | undefined): string | undefined {
  if (from === undefined) return undefined;
  return 'text' in from ? from.text : readPem(from.file);
}
