// The policy for a silent site (`grace 10m`) as the three inputs of its field.

import { durationMs } from '../../proto/text/duration.ts';

export const units = ['s', 'm', 'h', 'd'] as const;
export type Unit = (typeof units)[number];
const unitSeconds: Readonly<Record<Unit, number>> = { s: 1, m: 60, h: 3_600, d: 86_400 };

export interface Absence {
  readonly kind: string;
  /** As typed; empty if there is no duration. */
  readonly amount: string;
  readonly unit: Unit | undefined;
}

export function hasDuration(kind: string): boolean {
  return kind === 'grace' || kind === 'quarantine';
}

export function readAbsence(text: string): Absence {
  const [, kind = '', duration = ''] = /^(\S*)\s*(.*)$/.exec(text.trim().toLowerCase()) ?? [];
  const unit = units.find((each) => duration.endsWith(each));
  // What the field itself has written stays as it is, so that 120 s do not turn into 2 min while somebody types.
  if (unit !== undefined && !/[a-z]/.test(duration.slice(0, -1))) {
    return { kind, amount: duration.slice(0, -1).trim(), unit };
  }
  const ms = durationMs(duration);
  if (ms === undefined) return { kind, amount: '', unit: undefined };
  const whole = units.findLast((each) => ms % (unitSeconds[each] * 1_000) === 0) ?? 's';
  return { kind, amount: String(ms / 1_000 / unitSeconds[whole]), unit: whole };
}

export function writeAbsence({ kind, amount, unit = 'm' }: Absence): string {
  return hasDuration(kind) && amount !== '' ? `${kind} ${amount}${unit}` : kind;
}
