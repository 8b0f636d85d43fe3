// Prints the state of calls through the pool, and the plan of a change.

import type {
  CallCounts,
  Calls,
  CallsChange,
  CallsPlan,
  OutgoingCalls,
  SiteCalls,
} from '../../../proto/gen/syncer/control/v1/calls.ts';
import { formatNumber } from '../../../proto/text/formatters.ts';
import type { Session } from '../session.ts';
import { markOf } from '../style.ts';
import type { Cell } from '../table.ts';

interface Row {
  readonly way: string;
  readonly state: Cell | string;
  readonly counts: CallCounts | undefined;
  readonly outgoing?: OutgoingCalls;
}

/** One row for each site and direction. */
export function printCalls(
  session: Session,
  { sites, address, freePorts, missingReplicas }: Calls,
): void {
  const { t, words, locale } = session;
  const count = (value: number | undefined) => (value === undefined ? '–' : words.count(value));
  const megabytes = (bytes = 0) => formatNumber(Math.ceil(bytes / 1e4) / 100, locale);
  const right = { align: 'right' } as const;
  session.table(
    sites.flatMap((site) => buildRows(session, site)),
    [
      { title: t('cli.column.calls'), cell: ({ way }) => way },
      { title: t('cli.column.state'), cell: ({ state }) => state },
      {
        title: t('cli.column.round-trip'),
        ...right,
        cell: ({ outgoing }) => (outgoing ? words.duration(outgoing.roundTripMs) : '–'),
      },
      { title: t('cli.column.open'), ...right, cell: ({ counts }) => count(counts?.open) },
      { title: t('cli.column.ports'), ...right, cell: ({ outgoing }) => count(outgoing?.ports) },
      {
        title: t('cli.column.traffic'),
        ...right,
        spare: true,
        cell: ({ counts }) =>
          `${megabytes(counts?.sentBytes)} / ${megabytes(counts?.receivedBytes)}`,
      },
      {
        title: t('cli.column.connected'),
        ...right,
        wide: true,
        cell: ({ counts }) => count(counts?.connected),
      },
      {
        title: t('cli.column.failed'),
        ...right,
        wide: true,
        cell: ({ counts }) => count(counts?.failed),
      },
    ],
  );
  if (address !== '' && freePorts !== undefined) {
    session.paragraph(t('cli.calls.address', { address, count: freePorts }), '  ');
  }
  if (missingReplicas.length > 0) {
    session.paragraph(t('cli.calls.missing', { nodes: missingReplicas.join(', ') }), '  ', '! ');
  }
}

function buildRows({ t }: Session, { site, outgoing, incoming, relayed }: SiteCalls): Row[] {
  const rows: Row[] = [];
  if (outgoing !== undefined) {
    const { consent, path, relays, counts } = outgoing;
    const state =
      consent === 'allowed' || (consent === 'partly' && path === 'down') ? path : consent;
    const { mark, tone } = markOf(
      { up: 'connected', down: 'failed', unknown: 'unknown' }[state] ?? 'warn',
    );
    const text = `${mark} ${t('cli.calls.outgoing', { state })}`;
    rows.push({
      way: `→ ${[...relays, site].join(' → ')}`,
      state: { text, tone },
      counts,
      outgoing,
    });
  }
  if (incoming !== undefined) {
    const { allowedCount: allowed, waitingCount: waiting, counts } = incoming;
    rows.push({ way: `← ${site}`, state: t('cli.calls.incoming', { allowed, waiting }), counts });
  }
  if (relayed !== undefined)
    rows.push({ way: `↔ ${site}`, state: t('cli.calls.relayed'), counts: relayed });
  return rows;
}

/** Prints no table, because that would shorten the addresses to which the operator agrees. */
export function printCallsPlan(
  session: Session,
  { action, site, all }: CallsChange,
  plan: CallsPlan,
): void {
  const { t } = session;
  const list = (
    key: 'refused' | 'skipped' | 'serve' | 'serve-added' | 'serve-removed',
    items: readonly string[],
    indent = '',
  ): void => {
    if (items.length > 0)
      session.paragraph(t(`cli.calls.${key}`, { list: items.join(', ') }), indent);
  };
  const count = plan.services.length;
  session.paragraph(
    t(plan.changes ? 'cli.calls.plan' : 'cli.calls.unchanged', { action, site, count }),
  );
  for (const { title, addresses, refusedAddresses } of plan.services) {
    session.paragraph(
      addresses.length === 0 ? title : `${title}: ${addresses.join(', ')}`,
      '    ',
      '  ',
    );
    list('refused', refusedAddresses, '    ');
  }
  list('skipped', plan.skipped);
  if (action === 'allow')
    list(
      'serve',
      plan.serve.filter((entry) => !plan.serveAdded.includes(entry)),
    );
  list('serve-added', plan.serveAdded);
  list('serve-removed', plan.serveRemoved);
  if (all === true) session.paragraph(t('cli.calls.all'));
  const warn = (text: string): void => session.paragraph(text, '  ', '! ');
  if (plan.loopback.length > 0) warn(t('cli.calls.loopback', { list: plan.loopback.join(', ') }));
  if (plan.missingPorts > 0) warn(t('cli.calls.missing-ports', { count: plan.missingPorts }));
  if (plan.namesSites) session.paragraph(t('cli.calls.names-sites'));
  if (plan.changes && (action === 'cancel' || action === 'revoke')) {
    session.paragraph(t('cli.calls.ends', { count: plan.endedCalls }));
  }
}
