// One condition with its three texts: what is wrong, what to do, and its part of the summary.

import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf, type TextValue } from '../../../proto/status/health.ts';
import type { MessageKey } from '../../../proto/text/translate.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import type { Severity } from '../../../proto/status/condition-facts.ts';
import { conditionTable, type HealthCode } from '../../../proto/status/condition-table.ts';

/** One thing that is not as it should be. */
export interface Condition {
  readonly code: HealthCode;
  readonly severity: Severity;
  /** A site, a member or an address. Empty for the daemon itself. */
  readonly subject: string;
  /** Milliseconds since 1970, or `undefined` if not known. */
  readonly sinceMs: number | undefined;
  readonly text: Text;
  readonly remedy: Text;
  /** Its part of the summarising sentence, if any. */
  readonly clause: Text | undefined;
}

interface Observation {
  /** By default the daemon itself. */
  readonly subject?: string;
  readonly sinceMs?: number | undefined;
  readonly values?: Readonly<Record<string, TextValue>>;
}

/** Codes whose texts the table of errors has already. */
type ErrorTextCode = Extract<HealthCode, `registry-${string}` | `join-${string}`>;
type ErrorOf<Code> = Code extends `${infer Area}-${infer Name}` ? `${Area}.${Name}` : never;

/** Returns the condition `code`; `values` fill all of its texts. */
export function condition(
  code: HealthCode,
  { subject = '', ...facts }: Observation = {},
): Condition {
  const values = {
    subject,
    ...(facts.sinceMs === undefined ? {} : { since: { elapsedSinceMs: facts.sinceMs } }),
    ...facts.values,
  };
  const keys = textKeys(code);
  // Remedies have commands to copy, and names may have blanks.
  const inCommand = subject === '' ? '' : shellWord(subject);
  return {
    code,
    severity: conditionTable[code].severity,
    subject,
    sinceMs: facts.sinceMs,
    text: textOf(keys.text, values),
    remedy: textOf(keys.remedy, { ...values, subject: inCommand }),
    clause: keys.clause === undefined ? undefined : textOf(keys.clause, values),
  };
}

interface TextKeys {
  readonly text: MessageKey;
  readonly remedy: MessageKey;
  readonly clause: MessageKey | undefined;
}

function textKeys(code: HealthCode): TextKeys {
  const { clause: name } = conditionTable[code];
  // The table accepts `own` only for a code that has a clause in the catalogue.
  const clause = name && (`health.clause.${name === 'own' ? code : name}` as MessageKey);
  if (!hasErrorText(code)) {
    return { text: `health.text.${code}`, remedy: `health.remedy.${code}`, clause };
  }
  const error = code.replace('-', '.') as ErrorOf<typeof code>;
  return { text: `errors.${error}.text`, remedy: `errors.${error}.remedy`, clause };
}

function hasErrorText(code: HealthCode): code is ErrorTextCode {
  const { area } = conditionTable[code];
  return area === 'registry' || area === 'join';
}
