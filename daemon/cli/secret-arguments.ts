// Keeps the secrets of a command line out of the process list and of error messages.

import { basename } from 'node:path';
import { isSecretName, redact } from '../../proto/text/redact.ts';
import { loginsIn } from '../../proto/text/registry-address.ts';

/**
 * The secret keys and flags of the configuration that `isSecretName` does not recognise. They are listed, and compared
 * with the schema by a test, because the process list shows them for as long as the schema takes to load.
 */
const secretSettings: ReadonlySet<string> = new Set([
  'gossip.keys',
  '--encrypt',
  'notify.urls',
  '--notify-url',
  'notify.receivers',
]);

const driverOption = /^(?:from\.)?registry\.options(?:\.(\w+)=)?/;

/** Returns the secrets among the words of a command line (without node and script). */
export function secretsIn(argv: readonly string[]): readonly string[] {
  const secrets: string[] = [];
  let isSecretNext = false;
  for (const [at, word] of argv.entries()) {
    const [name = '', value] = word.split(/=(.*)/s);
    const isFlag = word.startsWith('-');
    if (!isFlag && isSecretNext) secrets.push(word);
    else if (value !== undefined && takesSecret(name)) secrets.push(value);
    // It lasts until the next flag, because a list may have been typed with spaces.
    if (isFlag) isSecretNext = value === undefined && takesSecret(name);
    else if (argv[at - 1] === 'keys') isSecretNext = ['install', 'use', 'remove'].includes(word);
    else if (word === 'join') isSecretNext = true;
    // An invitation code or a key, wherever it is among the flags.
    if (/^(?:\w{5}-){3}|^[\w+/]{22,43}={1,2}$/.test(word)) secrets.push(word);
  }
  const logins = argv.flatMap((word) => loginsIn(word.replace(/^[\w.-]+=/, '')));
  return [...secrets.flatMap((secret) => [secret, ...secret.split(',')]), ...logins];
}

/** Returns those that an error must hide. It has the time to load which options of the built-in drivers are no secrets. */
export async function secretsForErrors(argv: readonly string[]): Promise<readonly string[]> {
  if (!argv.some((word) => driverOption.test(word))) return secretsIn(argv);
  const { kinds } = await import('../registry/catalog/kinds.ts');
  const open = Object.values(kinds).flatMap(({ options }) =>
    Object.keys(options).filter((name) => options[name]?.secret !== true),
  );
  return secretsIn(argv.filter((word) => !open.includes(driverOption.exec(word)?.[1] ?? '')));
}

/** `name` is a flag, or a key of `syncer config set`. */
function takesSecret(name: string): boolean {
  return (
    name === '--invitation' ||
    secretSettings.has(name) ||
    driverOption.test(name) ||
    isSecretName(name)
  );
}

/** Overwrites the command line that `ps` shows, if it contains a secret. Windows has no way to do so. */
export function hideSecretsFromProcessList(): void {
  if (process.platform === 'win32') return;
  const words = process.argv.slice(1);
  const secrets = secretsIn(words.slice(1));
  const shown = words.map((word) => redact(word, secrets));
  if (shown.every((word, at) => word === words[at])) return;
  process.title = [basename(process.argv0), ...shown].join(' ');
}
