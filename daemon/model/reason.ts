// Why something is as it is, for people: the key of a message and its values. It is stored and sent like this, and
// only worded where it is read, in the reader's language.

import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { textArguments, textOf, type TextValue } from '../../proto/status/health.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import { withoutParameters } from './service.ts';

/** A text by its key (`reason.tombstone`) with its values. */
export type Reason = Text;

type ReasonCode =
  Extract<MessageKey, `reason.${string}`> extends `reason.${infer Code}` ? Code : never;

/** Returns the reason `code` of the catalogues (`reason.*`), filled with `values`. */
export function because(
  code: ReasonCode,
  values: Readonly<Record<string, TextValue>> = {},
): Reason {
  return textOf(`reason.${code}`, values);
}

/** Returns the reason with the address of the instance that it is about, for lists; its words stay the same. */
export function addressed(reason: Reason, endpoints: readonly string[]): Reason {
  const endpoint = endpoints.map(withoutParameters)[0];
  const isThere = reason.arguments.some(({ name }) => name === 'endpoint');
  if (endpoint === undefined || isThere) return reason;
  return { ...reason, arguments: [...reason.arguments, ...textArguments({ endpoint })] };
}

/** Why the state of a registry is unknown: the code of its condition, as a branch of a message, and the words for logs. */
export function causeOf(reason: string, detail: string): Readonly<Record<string, string>> {
  // Message branches cannot contain hyphens.
  return { cause: reason.replaceAll('-', '_'), detail };
}

/** Returns somebody else's words, such as a registry's answer, as a reason. */
export function verbatim(text: string): Reason {
  return because('verbatim', { text });
}

/** Returns several sentences as one reason; `undefined` if there is none. */
export function inOneReason([first, ...others]: readonly Reason[]): Reason | undefined {
  const rest = others.length === 0 ? undefined : inOneReason(others);
  return first === undefined || rest === undefined ? first : because('both', { first, rest });
}

/** Returns one line that is equal for equal reasons, for `readReason`. */
export function writeReason(reason: Reason): string {
  return JSON.stringify(reason);
}

/** Reads a line of `writeReason`. Anything else is a sentence from an earlier version. */
export function readReason(line: string): Reason {
  try {
    const read: unknown = JSON.parse(line);
    if (isReason(read)) return read;
  } catch {
    // A sentence.
  }
  return verbatim(line);
}

function isReason(value: unknown): value is Reason {
  if (typeof value !== 'object' || value === null) return false;
  return 'key' in value && 'arguments' in value && Array.isArray(value.arguments);
}

export type Sites = readonly string[] | 'all';

/** Returns the values with which a text names these sites, or `undefined` if there are none. Texts read a count of 0 as all. */
export function namingSites(sites: Sites): { count: number; sites: string } | undefined {
  if (sites === 'all') return { count: 0, sites: '' };
  return sites.length === 0 ? undefined : { count: sites.length, sites: sites.join(', ') };
}
