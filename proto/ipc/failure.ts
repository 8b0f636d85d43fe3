// Converts errors for the page, and validates its requests.

import type { z } from 'zod';
import { asSyncerError, SyncerError, wrongArgument } from '../errors.ts';
import type { RemoteFailure } from './verbs.ts';

/** Returns what the page is told of a thrown value: a code, its parameters, an English text. */
export function remoteFailure(thrown: unknown): RemoteFailure {
  const { code, parameters, message } = asSyncerError(thrown);
  const plain = Object.entries(parameters).map(([name, value]) => [
    name,
    typeof value === 'boolean' ? String(value) : value,
  ]);
  return { code, parameters: Object.fromEntries(plain) as RemoteFailure['parameters'], message };
}

/** Returns a checked request. Throws `request.wrong-argument` or `request.too-long` with the path of the first error. */
export function parseRequest<Request>(
  name: string,
  schema: z.ZodType<Request>,
  payload: unknown,
): Request {
  if (hasTooManyValues(payload))
    throw wrongArgument(name, typeof payload, `≤ ${maxValues} JSON values`);
  const parsed = schema.safeParse(payload);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  const path = issue?.path ?? [];
  const field = [name, ...path.map(String)].join('.');
  const value = path.reduce((inner, step): unknown => Reflect.get(Object(inner), step), payload);
  if (issue?.code === 'too_big' && (typeof value === 'string' || Array.isArray(value))) {
    const limit = Number(issue.maximum);
    throw new SyncerError('request.too-long', { field, length: value.length, limit });
  }
  throw wrongArgument(field, shown(value), issue?.message ?? 'another shape');
}

/** A text may be a secret, so only its kind is named. */
function shown(value: unknown): string {
  if (typeof value === 'string') return value === '' ? 'empty' : 'this text';
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  if (value === undefined || value === null) return 'missing';
  return Array.isArray(value) ? 'this list' : 'this object';
}

/** More than any request may have. A schema checks every entry of a list before its length, which takes seconds. */
const maxValues = 200_000;

function hasTooManyValues(payload: unknown): boolean {
  const found = [payload];
  for (const value of found) {
    if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) continue;
    for (const inner of Object.values(value)) if (found.push(inner) > maxValues) return true;
  }
  return false;
}
