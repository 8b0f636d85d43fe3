// `syncer services`: services with their health, their native instances and their copies.

import { foundText, healthTone } from '../../../proto/control/service-health.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { printEmpty } from '../empty-list.ts';
import { pageFrom, pageOptions, printRemainder } from '../paging.ts';

const marks = {
  bad: { sign: '✗', tone: 'bad' },
  warn: { sign: '▲', tone: 'warning' },
  unknown: { sign: '?', tone: 'warning' },
  good: undefined,
  off: undefined,
} as const;

export const servicesCommand: CommandSpec = {
  name: 'services',
  arguments: '[text]',
  about: 'cli.about.services',
  examples: [
    'syncer services',
    'syncer services --sort health',
    'syncer services orders --sort foreign --desc',
  ],
  options: [{ flags: '--site <name>', about: 'cli.option.cluster' }, ...pageOptions],
  list: true,
  async run(session, [text = ''], options) {
    const client = await session.connect();
    const page = pageFrom(options);
    const answer = await client.call('listServices', {
      page,
      text,
      cluster: textOption(options, 'site') ?? '',
    });
    if (session.json) {
      session.printJson(answer);
      return;
    }
    if (answer.total === 0) {
      await printEmpty(session, 'cli.empty.services', options);
      return;
    }
    const { t, words } = session;
    session.table(answer.rows, [
      { title: t('cli.column.service'), cell: (row) => row.key?.name ?? '' },
      { title: t('cli.column.version'), cell: (row) => row.key?.version ?? '' },
      { title: t('cli.column.app'), cell: (row) => row.key?.app ?? '' },
      { title: t('cli.column.environment'), cell: (row) => row.key?.environment ?? '' },
      {
        title: t('cli.column.found-here'),
        cell: ({ health, upInstances: up = 0, keptInstances: kept = 0, ...row }) => {
          if (health === undefined) return '–';
          const instances = Object.values(row.foreignInstances).reduce(
            (sum, count) => sum + count,
            row.nativeInstances,
          );
          const text = foundText({ health, instances, up, kept }, t);
          const mark = marks[healthTone(health)];
          return mark === undefined ? text : { text: `${mark.sign} ${text}`, tone: mark.tone };
        },
      },
      {
        title: t('cli.column.native'),
        align: 'right',
        cell: (row) =>
          // Without a native instance, consumers depend only on copies.
          row.nativeInstances === 0
            ? { text: words.count(0), tone: 'warning' }
            : words.count(row.nativeInstances),
      },
      {
        title: t('cli.column.foreign'),
        cell: (row) =>
          Object.entries(row.foreignInstances)
            .map(([cluster, count]) => `${cluster} ${words.count(count)}`)
            .join(', ') || '–',
      },
      { title: t('cli.column.made-by'), wide: true, cell: (row) => row.madeBy },
      { title: t('cli.column.service-id'), wide: true, cell: (row) => row.serviceId },
      {
        title: t('cli.column.tenant'),
        wide: true,
        cell: (row) => `${row.key?.domain ?? ''}/${row.key?.project ?? ''}`,
      },
    ]);
    printRemainder(session, page, answer.rows.length, answer.total);
  },
};
