// `syncer instances`: every instance that is, or should be, in the registry.

import { statusFilters } from '../../../proto/control/instance-status.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { printEmpty } from '../empty-list.ts';
import { pageFrom, pageOptions, printRemainder } from '../paging.ts';
import { endpointCell, stateCell } from '../status-view.ts';

export const instancesCommand: CommandSpec = {
  name: 'instances',
  arguments: '[text]',
  about: 'cli.about.instances',
  examples: [
    'syncer instances payments',
    'syncer instances --site shanghai --state held',
    'syncer instances --status not-up',
    'syncer instances --sort since --desc --limit 20',
  ],
  options: [
    { flags: '--site <name>', about: 'cli.option.cluster' },
    {
      flags: '--state <state>',
      about: 'cli.option.instance-state',
      choices: [
        ...['native', 'in-sync', 'pending', 'kept', 'held', 'quarantined', 'left-out'],
        'unreachable',
      ],
    },
    { flags: '--status <status>', about: 'cli.option.instance-status', choices: statusFilters },
    ...pageOptions,
  ],
  list: true,
  async run(session, [text = ''], options) {
    const client = await session.connect();
    const page = pageFrom(options);
    const answer = await client.call('listInstances', {
      page,
      text,
      cluster: textOption(options, 'site') ?? '',
      state: textOption(options, 'state') ?? '',
      status: textOption(options, 'status'),
    });
    if (session.json) {
      session.printJson(answer);
      return;
    }
    if (answer.total === 0) {
      await printEmpty(session, 'cli.empty.instances', options);
      return;
    }
    const { t, words } = session;
    session.table(answer.rows, [
      {
        title: t('cli.column.state'),
        // Unreachable instances are marked, even if the registry reports them as down.
        cell: (row) =>
          row.unreachable === undefined
            ? stateCell(session, row.view?.differences[0]?.kind ?? row.state)
            : { text: `▲ ${session.renderText(row.unreachable)}`, tone: 'warning' },
      },
      {
        title: t('cli.column.service'),
        cell: (row) => `${row.key?.name ?? ''} ${row.key?.version ?? ''}`,
      },
      {
        title: t('cli.column.endpoint'),
        cell: (row) => endpointCell(session, row.endpoints[0] ?? row.hostName),
      },
      {
        title: t('cli.column.status'),
        cell: (row) => (row.unreachable !== undefined && row.status === 'UP' ? '–' : row.status),
      },
      { title: t('cli.column.origin'), cell: (row) => row.originCluster },
      {
        title: t('cli.column.lease'),
        spare: true,
        align: 'right',
        cell: (row) => words.left(row.leaseUntilMs, answer.nowMs),
      },
      { title: t('cli.column.instance-id'), wide: true, cell: (row) => row.instanceId },
      { title: t('cli.column.origin-id'), wide: true, cell: (row) => row.originInstanceId },
      { title: t('cli.column.since'), wide: true, cell: (row) => words.time(row.sinceMs) },
      {
        title: t('cli.column.reason'),
        wide: true,
        cell: (row) => session.renderText(row.stateReason),
      },
    ]);
    printRemainder(session, page, answer.rows.length, answer.total);
  },
};
