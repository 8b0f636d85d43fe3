// One condition with its three texts: what is wrong, what to do, and its part of the summary.

import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { healthTable, textOf } from '../../../proto/status/health.ts';
import type { HealthCode, Severity, TextValue } from '../../../proto/status/health.ts';
import type { MessageKey } from '../../../proto/text/translate.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';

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

export interface ConditionFacts {
  readonly subject: string;
  readonly sinceMs?: number | undefined;
  readonly values?: Readonly<Record<string, TextValue>>;
}

/** Codes whose texts the table of errors has already. */
type ErrorTextCode = Extract<HealthCode, `registry-${string}` | `join-${string}`>;
type OwnTextCode = Exclude<HealthCode, ErrorTextCode>;

/** Returns the condition `code`; `values` fill all of its texts. */
export function condition(code: HealthCode, facts: ConditionFacts): Condition {
  const values = {
    subject: facts.subject,
    ...(facts.sinceMs === undefined ? {} : { since: { elapsedSinceMs: facts.sinceMs } }),
    ...facts.values,
  };
  const keys = textKeys(code);
  // Remedies have commands to copy, and names may have blanks.
  const inCommand = facts.subject === '' ? '' : shellWord(facts.subject);
  return {
    code,
    severity: healthTable[code],
    subject: facts.subject,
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
  if (hasErrorText(code)) {
    const [area, name] = splitOnce(code);
    return {
      // Both areas of the table have exactly the codes of UnknownReason and JoinFailure.
      text: `errors.${area}.${name}.text` as MessageKey,
      remedy: `errors.${area}.${name}.remedy` as MessageKey,
      clause: area === 'join' ? 'health.clause.join' : registryClause(code),
    };
  }
  const isOfCalls = code.startsWith('calls-') && healthTable[code] !== 'info';
  const shared = isOfCalls ? 'health.clause.calls' : undefined;
  return {
    text: `health.text.${code}`,
    remedy: `health.remedy.${code}`,
    clause: hasClause(code) ? `health.clause.${code}` : shared,
  };
}

/** A registry whose content is unconfirmed does answer. */
function registryClause(code: HealthCode): MessageKey {
  if (code === 'registry-replaced') return 'health.clause.registry-replaced';
  if (code === 'registry-differing-nodes') return 'health.clause.registry-differing';
  const isWait = code === 'registry-waiting-for-owners' || code === 'registry-suspicious-loss';
  return isWait ? 'health.clause.registry-waiting' : 'health.clause.registry';
}

function hasErrorText(code: HealthCode): code is ErrorTextCode {
  return code.startsWith('registry-') || code.startsWith('join-');
}

function splitOnce(code: ErrorTextCode): readonly [string, string] {
  const at = code.indexOf('-');
  return [code.slice(0, at), code.slice(at + 1)];
}

const clauseCodes = [
  'peer-silent',
  'peer-connecting',
  'peer-unheard',
  'unknown-copies',
  'peer-stale',
  'peer-away',
  'peer-stopped',
  'service-down',
  'peer-overdue',
  'peer-origin-unknown',
  'peer-too-large',
  'peer-paused',
  'paused-there',
  'refused-there',
  'export-unread',
  'clocks-apart',
  'go-too-large',
  'go-ambiguous',
  'go-not-pulling',
  'clock-skew',
  'name-refused',
  'peer-name-refused',
  'name-taken',
  'name-shared',
  'same-registry',
  'replica-failed',
  'no-leader',
  'leader-unstable',
  'follower-view',
  'etcd-away',
  'waits-for-single',
  'held-removals',
  'held-there',
  'queue-backlog',
  'backlog-there',
  'services-unreadable',
  'leases-late',
  'copies-contested',
  'writes-refused',
  'services-merged',
  'unreachable-copies',
  'invisible-copies',
  'impaired-copies',
  'impaired-there',
  'renamed-copies',
  'unexported-services',
  'unexported-there',
  'store-trouble',
  'config-too-new',
  'state-lost',
  'notify-failing',
  'second-daemon-down',
  'second-daemon-trouble',
  'peer-key-changed',
  'successor-not-granted',
  'successor-without-rules',
  'certificate-ending',
  'certificate-ended',
  'certificate-early',
  'pool-name-conflict',
  'pool-expelled',
  'pool-waiting',
  'pool-engine-crash',
] as const satisfies readonly OwnTextCode[];

function hasClause(code: OwnTextCode): code is (typeof clauseCodes)[number] {
  return (clauseCodes as readonly string[]).includes(code);
}
