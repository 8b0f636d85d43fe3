// `syncer diff`: compares what consumers find here and at other sites.

import type {
  DifferencesResponse,
  SiteComparison,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { exitCodes } from '../../../proto/errors.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { numberOption } from '../paging.ts';
import type { Session } from '../session.ts';
import { endpointCell, stateCell } from '../status-view.ts';

export const diffCommand: CommandSpec = {
  name: 'diff',
  arguments: '[site]',
  about: 'cli.about.diff',
  examples: [
    'syncer diff',
    'syncer diff shanghai --output wide',
    'syncer diff --except excluded,conflict && echo equal',
  ],
  options: [
    { flags: '--except <kinds>', about: 'cli.option.diff-except' },
    { flags: '--limit <rows>', about: 'cli.option.limit' },
  ],
  list: true,
  exits: ['failure', 'notFound', 'temporary'],
  async run(session, [site = ''], options) {
    const except = (textOption(options, 'except') ?? '').split(',').map((kind) => kind.trim());
    const client = await session.connect();
    const answer = await client.call('listDifferences', {
      cluster: site,
      except: except.filter((kind) => kind !== ''),
      limit: numberOption(options, 'limit', 10_000) ?? 0,
    });
    if (session.json) session.printJson(answer);
    else print(session, answer);
    return codeOf(answer);
  },
};

function codeOf({ sites, unexported = 0 }: DifferencesResponse): number {
  if (unexported > 0 || sites.some(({ state }) => state === 'different')) return exitCodes.failure;
  // Without another site to compare with, it is unknown whether all is equal.
  if (sites.length === 0) return exitCodes.temporary;
  return sites.some(({ state }) => state === 'unknown') ? exitCodes.temporary : exitCodes.ok;
}

function print(session: Session, answer: DifferencesResponse): void {
  const { sites, total, nowMs, proposals } = answer;
  const { t, words } = session;
  if (sites.length === 0) {
    if (total > 0) printDifferences(session, answer);
    else session.line(t('cli.empty.diff'));
    return;
  }
  const count = (value: number | undefined): string =>
    value === undefined ? t('cli.say.unknown') : words.count(value);
  session.table<SiteComparison>(sites, [
    { title: t('cli.column.cluster'), cell: (site) => site.cluster },
    { title: t('cli.column.state'), cell: (site) => stateCell(session, site.state) },
    {
      title: t('cli.column.registered'),
      align: 'right',
      cell: (site) => count(site.registered),
    },
    { title: t('cli.column.exported'), align: 'right', cell: (site) => count(site.exported) },
    { title: t('cli.column.copies'), align: 'right', cell: (site) => count(site.copies) },
    {
      title: t('cli.column.differences'),
      align: 'right',
      cell: (site) => count(site.differences),
    },
    {
      title: t('cli.column.equal'),
      cell: (site) => (site.state === 'different' ? '–' : words.ago(site.provenEqualMs, nowMs)),
    },
  ]);
  for (const { reason } of sites) {
    if (reason !== undefined) session.paragraph(session.renderText(reason), '  ', '? ');
  }
  if (total > 0) printDifferences(session, answer);
  for (const { cluster, rules, inferred } of proposals) {
    session.line();
    session.paragraph(
      t(inferred === true ? 'cli.say.rewrite-private' : 'cli.say.rewrite', { cluster }),
    );
    for (const line of rules.trimEnd().split('\n')) session.line(`  ${line}`);
  }
}

function printDifferences(
  session: Session,
  { differences, total, nowMs }: DifferencesResponse,
): void {
  const { t, words } = session;
  session.line();
  session.table(differences, [
    {
      title: t('cli.column.difference'),
      cell: ({ kind }) => ({ text: words.state(kind), tone: 'warning' }),
    },
    { title: t('cli.column.cluster'), cell: (row) => row.cluster },
    {
      title: t('cli.column.service'),
      cell: ({ service }) => `${service?.name ?? ''} ${service?.version ?? ''}`,
    },
    {
      title: t('cli.column.endpoint'),
      cell: (row) => endpointCell(session, row.endpoints[0] ?? '–'),
    },
    {
      title: t('cli.column.since'),
      cell: ({ sinceMs }) => (sinceMs === 0 ? '–' : words.ago(sinceMs, nowMs)),
    },
    { title: t('cli.column.reason'), cell: (row) => session.renderText(row.reason) },
    { title: t('cli.column.instance-id'), wide: true, cell: (row) => row.instanceId || '–' },
    { title: t('cli.column.origin-id'), wide: true, cell: (row) => row.originInstanceId },
  ]);
  if (differences.length < total) {
    session.line();
    session.line(t('cli.say.diff-more', { shown: differences.length, total }));
  }
}
