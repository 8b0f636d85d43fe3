// Keeps the secrets that an external driver was given out of what it says.

import { isSecretName, redact, redactValues } from '../../../proto/text/redact.ts';
import type { DriverDescription } from './definition.ts';
import type { WorkerSettings } from './commands.ts';

/** Returns the login, and the options that the driver declares as secret. */
export function secretsOf(
  description: DriverDescription,
  { options, registry }: WorkerSettings,
): readonly string[] {
  const declared = Object.entries(options).filter(([name]) => description.options[name]?.secret);
  const login = Object.entries(registry.credentials ?? {}).filter(([name]) => isSecretName(name));
  return [...declared, ...login]
    .flatMap(([, value]) => value)
    .filter((value) => typeof value === 'string');
}

/** The fields of a driver's messages that are, or contain, texts for people. All others are data of the registry. */
const textFields = new Set(['message', 'detail', 'address', 'findings']);
const groupFields = new Set(['condition', 'facts', 'result', 'failure']);

/** Returns a message of the driver's thread with its texts redacted. It has not been checked yet, and may be anything. */
export function withoutSecrets(message: unknown, secrets: readonly string[], depth = 0): unknown {
  if (!isRecord(message) || depth > 2) return message;
  const entries = Object.entries(message).map(([name, value]) => {
    if (groupFields.has(name)) return [name, withoutSecrets(value, secrets, depth + 1)];
    if (!textFields.has(name)) return [name, value];
    if (typeof value === 'string') return [name, redact(value, secrets)];
    return [name, isRecord(value) ? redactValues(value, secrets) : value];
  });
  return Object.fromEntries(entries);
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return (
    typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
  );
}
