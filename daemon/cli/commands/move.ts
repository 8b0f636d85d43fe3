// `syncer move`: how far a move from one registry to another is, and whether the old one can be switched off.

import { stringify } from 'csv-stringify/sync';
import { byteOrderMark, csvCell, csvOptions } from '../../../proto/text/csv.ts';
import { exitCodes, wrongArgument } from '../../../proto/errors.ts';
import type { MoveReport, MoveService } from '../../../proto/gen/syncer/control/v1/move.ts';
import { callersText, moveColumns } from '../../../proto/text/move-columns.ts';
import {
  asksText,
  unseenCallersText,
  moveChecks,
  moveStates,
  moveStateText,
  moveVerdict,
  newNameText,
  nextStepText,
  obstacleText,
  sideName,
} from '../../../proto/text/move-text.ts';
import { listOption, textOption, type CommandSpec } from '../command.ts';
import { moveStepCommands } from '../move/commands.ts';
import { pageFrom, printRemainder } from '../paging.ts';
import type { Session } from '../session.ts';
import { markOf, type Tone } from '../style.ts';

/** The most services in one answer. */
const largestPage = 10_000;

const statusCommand: CommandSpec = {
  name: 'status',
  about: 'cli.about.move-status',
  examples: [
    'syncer move',
    'syncer move status --from guangzhou --to guangzhou-2',
    'syncer move --csv > move.csv',
    'syncer move --check && echo "the old registry may be switched off"',
  ],
  options: [
    { flags: '--from <site>', about: 'cli.option.move-report-from' },
    { flags: '--to <site>', about: 'cli.option.move-report-to' },
    { flags: '--check', about: 'cli.option.move-check' },
    { flags: '--except <services>', about: 'cli.option.move-except' },
    { flags: '--state <state>', about: 'cli.option.move-state', choices: moveStates },
    { flags: '--service <text>', about: 'cli.option.move-service' },
    { flags: '--csv', about: 'cli.option.move-csv' },
    { flags: '--limit <rows>', about: 'cli.option.limit' },
    { flags: '--offset <rows>', about: 'cli.option.offset' },
  ],
  list: true,
  exits: ['notFound', 'failure', 'temporary'],
  async run(session, _args, options) {
    const isCsv = options.csv === true;
    if (isCsv && session.json) throw wrongArgument('--csv', '--json', '--csv | --json');
    const page = pageFrom(options);
    const request = {
      from: textOption(options, 'from') ?? '',
      to: textOption(options, 'to') ?? '',
      text: textOption(options, 'service') ?? '',
      states: listOption(options, 'state'),
      except: listOption(options, 'except'),
      offset: page.offset,
      // A file is expected to be complete.
      limit: page.limit || (isCsv ? largestPage : 0),
    };
    const client = await session.connect();
    const report = await client.call('getMove', request);
    if (session.json) session.printJson(report);
    else if (isCsv) {
      const rows = [...report.services];
      for (
        let offset = page.offset + largestPage;
        page.limit === 0 && offset < report.total;
        offset += largestPage
      ) {
        rows.push(...(await client.call('getMove', { ...request, offset })).services);
      }
      session.io.out(csvOf(session, report, rows));
    } else {
      printSummary(session, report);
      printServices(session, report);
      printRemainder(session, page, report.services.length, report.total);
      printNotes(session, report);
    }
    if (options.check !== true) return exitCodes.ok;
    const codes = { ok: exitCodes.ok, warn: exitCodes.failure, unknown: exitCodes.temporary };
    return codes[moveVerdict(report, session.t).state];
  },
};

export const moveCommand: CommandSpec = {
  name: 'move',
  about: 'cli.about.move',
  examples: [],
  defaultSubcommand: 'status',
  subcommands: [statusCommand, ...moveStepCommands],
};

function printSummary(session: Session, report: MoveReport): void {
  const { t, style } = session;
  const marked = (state: string, text: string): void => {
    const { mark, tone } = markOf(state);
    session.paragraph(text, '  ', `${style.paint(mark, tone)} `);
  };
  const { state, headline, detail } = moveVerdict(report, t);
  marked(state, headline);
  const more = report.obstacles.slice(1).map((obstacle) => obstacleText(obstacle, report, t));
  for (const sentence of [detail, ...more]) session.paragraph(sentence, '  ');
  session.line();
  const { notMoved = 0, moving = 0, twice = 0, moved = 0 } = report.counts ?? {};
  session.paragraph(
    t('cli.say.move-progress', {
      from: report.from?.site?.name ?? '',
      to: report.to?.site?.name ?? '',
      since: report.sinceMs === undefined ? 'none' : session.words.time(report.sinceMs),
      total: notMoved + moving + twice + moved,
      notMoved,
      moving,
      twice,
      moved,
    }),
  );
  for (const check of moveChecks(report, t))
    marked(check.state, t('cli.say.move-check', { ...check }));
}

const stateTones: Readonly<Record<string, Tone>> = {
  'not-moved': 'warning',
  moving: 'warning',
  moved: 'good',
};

function printServices(session: Session, report: MoveReport): void {
  const { t, words } = session;
  const { services } = report;
  if (services.length === 0) return;
  const hasSameNames = new Set(services.map(({ name }) => name)).size < services.length;
  session.line();
  session.table(services, [
    { title: t('cli.column.service'), cell: ({ name }) => name },
    { title: t('cli.column.app'), wide: !hasSameNames, cell: ({ app }) => app },
    { title: t('cli.column.environment'), wide: true, cell: ({ environment }) => environment },
    {
      title: t('cli.column.move-new-name'),
      wide: services.every((row) => newNameText(row, t) === ''),
      cell: (row) => newNameText(row, t),
    },
    {
      title: t('cli.column.state'),
      cell: ({ state }) => ({ text: moveStateText(state, t), tone: stateTones[state] ?? 'plain' }),
    },
    { title: t('cli.column.move-old'), align: 'right', cell: ({ atOld }) => words.count(atOld) },
    { title: t('cli.column.move-new'), align: 'right', cell: ({ atNew }) => words.count(atNew) },
    { title: t('cli.column.move-asks'), cell: (row) => asksText(row, report, t).answer },
    { title: t('cli.column.reason'), wide: true, cell: (row) => asksText(row, report, t).basis },
    { title: t('cli.column.callers'), wide: true, cell: (row) => callersText(row, t) },
    {
      title: t('cli.column.move-next'),
      cell: (row) => nextStepText(row, report, t, !session.wide),
    },
  ]);
}

function printNotes(session: Session, report: MoveReport): void {
  const { t } = session;
  const list = (names: readonly string[]): string => names.join(t('ui.app.list-separator'));
  session.line();
  if (report.otherCallers.length > 0) {
    const old = sideName(report, 'from', t);
    session.paragraph(t('move.other-callers', { old, names: list(report.otherCallers) }));
  }
  if (report.leftOut.length > 0)
    session.paragraph(t('move.left-out', { names: list(report.leftOut) }));
  session.paragraph(unseenCallersText(report, t));
  if (!report.recorded) session.paragraph(t('cli.say.move-unrecorded'));
}

function csvOf(session: Session, report: MoveReport, rows: readonly MoveService[]): string {
  const columns = moveColumns(report, session.t);
  const records = [
    columns.map(({ title }) => csvCell(title)),
    ...rows.map((row) => columns.map(({ value }) => csvCell(value(row)))),
  ];
  return byteOrderMark + stringify(records, csvOptions);
}
