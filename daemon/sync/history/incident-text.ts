// Puts an incident into words, the same for the page, the command line and notifications.

import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { authorText } from '../../../proto/rules/change-text.ts';
import { textArgument, textOf } from '../../../proto/status/health.ts';
import type { Incident, Tally } from '../../model/incident.ts';
import { waitingOf } from './incidents.ts';

/** Returns the parts of one sentence for `renderSentence`, the main fact first. */
export function incidentText(incident: Incident): readonly Text[] {
  const { removed, back, withheld, offered, approved, kept, held, waits } = incident.counters;
  const { kind, toMs } = incident;
  const clauses = [describeHead(incident)];
  if (kind === 'changes') return clauses;
  if (incident.change !== undefined) return [...clauses, ...incident.change.clauses];
  if (waits !== undefined) {
    const span = toMs === undefined ? 'open' : 'over';
    clauses.push(textOf('incident.waits', { span, to: { atSecondMs: toMs ?? waits.lastMs } }));
  }
  // Only the replica that received an approval counts it, and only the leader counts the removals.
  const count = Math.max(approved?.count ?? 0, kind === 'held' ? (removed?.count ?? 0) : 0);
  if (count > 0) clauses.push(textOf('incident.approved', { count }));
  if (kept !== undefined) {
    // A copy may be kept again and again.
    clauses.push(
      textOf('incident.kept', { count: Math.min(kept.count, held?.count ?? kept.count) }),
    );
  }
  if (withheld !== undefined) clauses.push(textOf('incident.withheld', spanOf(withheld)));
  if (offered !== undefined) clauses.push(textOf('incident.offered', spanOf(offered)));
  if (removed !== undefined) clauses.push(textOf('incident.removed', spanOf(removed)));
  if (back !== undefined) {
    const all = back.count >= (removed?.count ?? 0) ? 'yes' : 'no';
    clauses.push(
      textOf('incident.back', { count: back.count, all, to: { atSecondMs: back.lastMs } }),
    );
  }
  return clauses;
}

function describeHead(incident: Incident): Text {
  const { kind, cluster, fromMs, times, reason, counters, by = '', node = 'none' } = incident;
  // A registry that answers again is not away any more, even while its content is in question.
  const toMs = counters.waits?.firstMs ?? incident.toMs;
  const span = {
    from: { atSecondMs: fromMs },
    to: { atSecondMs: toMs ?? fromMs },
    /** `once`: within a second. */
    span: toMs === undefined ? 'open' : toMs - fromMs < 1_000 ? 'once' : 'over',
  };
  const whose = { cluster, scope: cluster === '' ? 'all' : 'one' };
  switch (kind) {
    case 'away': {
      const ended = reason.key === 'reason.site-ended' && { ended: 'true' };
      return textOf('incident.away', { ...span, ...whose, times, by, ...ended });
    }
    case 'silent':
    case 'closed':
      return textOf(`incident.${kind}`, { ...span, ...whose, times, by });
    case 'paused': {
      const direction = textArgument(reason, 'direction') ?? 'import';
      return textOf('incident.paused', { ...span, ...whose, times, by, direction });
    }
    case 'registry':
    case 'origin': {
      const cause = textArgument(reason, 'cause') ?? '';
      return textOf(`incident.${kind}`, { ...span, cluster, times, cause });
    }
    case 'down': {
      const value = reason.arguments.find(({ name }) => name === 'instances')?.value;
      const instances = value?.$case === 'number' ? value.number : 0;
      return textOf('incident.down', {
        ...span,
        times,
        service: incident.service ?? '',
        instances,
      });
    }
    case 'joined':
      return textOf('incident.joined', { from: span.from, cluster });
    case 'leader':
      return textOf('incident.leader', { from: span.from, what: reason });
    case 'configured': {
      const { what = '', source = '' } = incident.change ?? {};
      return textOf('incident.configured', {
        from: span.from,
        what,
        node,
        who: authorText(by, source),
      });
    }
    case 'restart':
      return textOf('incident.restart', {
        ...span,
        times,
        node,
        how: textArgument(reason, 'how') ?? '',
      });
    case 'held': {
      const count = counters.held?.count ?? 0;
      return textOf('incident.held', { ...span, cluster, count, waiting: waitingOf(incident) });
    }
    case 'failed':
      return textOf('incident.failed', { ...span, ...whose, count: counters.failed?.count ?? 0 });
    case 'changes': {
      const [added = 0, changed = 0, removed = 0, rewritten = 0, replaced = 0] = [
        counters.added?.count,
        counters.changed?.count,
        counters.removed?.count,
        counters.rewritten?.count,
        counters.replaced?.count,
      ];
      return textOf('incident.changes', {
        ...span,
        cluster,
        added,
        changed: changed - rewritten,
        rewritten,
        replaced,
        withheld: counters.withheld?.count ?? 0,
        offered: counters.offered?.count ?? 0,
        removed,
      });
    }
  }
}

function spanOf({ count, firstMs, lastMs }: Tally) {
  const span = lastMs - firstMs < 1_000 ? 'once' : 'over';
  return { count, span, from: { atSecondMs: firstMs }, to: { atSecondMs: lastMs } };
}
