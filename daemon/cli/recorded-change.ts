// Prints a change of rules or settings from the activity log.

import type { ValueChange } from '../../proto/gen/syncer/control/v1/changes.ts';
import type { Activity } from '../../proto/gen/syncer/control/v1/control.ts';
import { authorText } from '../../proto/rules/change-text.ts';
import { printEffects } from './rule-effects.ts';
import type { Session } from './session.ts';

export function printChange(session: Session, { timeMs, by, node, change }: Activity): void {
  if (change === undefined) return;
  const { t, words } = session;
  const { id, source, values, valueCount, effects } = change;
  const who = session.renderText(authorText(by?.name ?? '', source));
  session.line(t('cli.say.change', { id, time: words.time(timeMs), who, node: node ?? 'none' }));
  printValues(session, values);
  if (valueCount > values.length)
    session.line(`  ${t('ui.rules.plan.more', { count: valueCount - values.length })}`);
  if (effects !== undefined) printEffects(session, effects);
  session.line();
}

export function printValues(session: Session, values: readonly ValueChange[]): void {
  for (const { key, beforeJson, afterJson, beforeIndex, afterIndex } of values) {
    const path = (index: number | undefined): string =>
      index === undefined ? key : `${key}[${index}]`;
    if (beforeJson !== undefined) session.line(`  - ${path(beforeIndex)}: ${beforeJson}`);
    if (afterJson !== undefined) session.line(`  + ${path(afterIndex)}: ${afterJson}`);
  }
}

export function warnOfMissing({ io, t }: Session, replicas: readonly string[]): void {
  if (replicas.length > 0) io.error(`! ${t('change.missing', { nodes: replicas.join(', ') })}\n`);
}
