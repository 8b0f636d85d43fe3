// `syncer driver`: creates the project of a new driver, and tests a driver.

import { errorMessage } from '../../../proto/error-message.ts';
import { exitCodes, SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { PromiseResult } from '../../driver-kit/conformance/run.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { driverNames } from '../../registry/driver-names.ts';
import { textOption, type CommandSpec } from '../command.ts';
import type { Session } from '../session.ts';

const newCommand: CommandSpec = {
  name: 'new',
  arguments: '<dir>',
  about: 'cli.about.driver-new',
  examples: ['syncer driver new ./my-driver'],
  local: true,
  async run(session, [folder = '']) {
    const { writeTemplate } = await import('../driver/new-driver.ts');
    const files = writeTemplate(folder);
    if (session.json) session.printJson({ folder, files });
    else {
      const parameters = { folder: shellWord(folder), files: files.join(', ') };
      session.paragraph(session.t('cli.driver.written', parameters));
    }
  },
};

const testCommand: CommandSpec = {
  name: 'test',
  arguments: '<dir>',
  about: 'cli.about.driver-test',
  examples: [
    'syncer driver test ./my-driver',
    'syncer driver test ./my-driver --report ./report --only "a copy"',
  ],
  options: [
    { flags: '--report <dir>', about: 'cli.option.driver-report' },
    { flags: '--only <text>', about: 'cli.option.driver-only' },
  ],
  local: true,
  async run(session, [folder = ''], options) {
    const { openProject } = await import('../driver/project.ts');
    const { tryDriver, writeReports } = await import('../driver/try-driver.ts');
    const { countOutcomes, reportLabels } = await import('../driver/report-labels.ts');
    const { t } = session;
    const project = openProject(folder);
    const only = textOption(options, 'only') ?? '';
    const trial = await tryDriver(project, only, (result) => {
      if (!session.json) printResult(session, result);
    }).catch((error: unknown) => {
      throw unusable(folder, error);
    });
    const { results } = trial;
    if (results.length === 0) {
      const expected = t('cli.driver.no-promise');
      throw wrongArgument('--only', only, expected);
    }
    const counts = countOutcomes(results);
    const reports = writeReports(
      trial,
      textOption(options, 'report') ?? `${folder}/report`,
      reportLabels(session.words, counts, session.io.clock.nowMs()),
    );
    if (session.json) session.printJson({ ...counts, reports, results: results.map(brief) });
    else {
      session.line();
      session.paragraph(t('cli.driver.counts', counts));
      session.paragraph(t('cli.driver.reports', reports));
    }
    return counts.broken === 0 ? exitCodes.ok : exitCodes.failure;
  },
};

const showCommand: CommandSpec = {
  name: 'show',
  arguments: '<driver>',
  about: 'cli.about.driver-show',
  examples: [
    'syncer driver show consul',
    'syncer driver show ./my-driver/driver.ts',
    'syncer driver show my-driver-package',
  ],
  local: true,
  async run(session, [wanted = '']) {
    const { locateDriver } = await import('../../registry/plugin/locate.ts');
    const { describeDriver } = await import('../../registry/plugin/describe.ts');
    const { describeOption, driverApi, inLanguage } =
      await import('../../registry/plugin/definition.ts');
    const { kinds } = await import('../../registry/catalog/kinds.ts');
    const description = (() => {
      const builtIn = driverNames.find((name) => name === wanted);
      // A built-in driver has the version of the syncer.
      if (builtIn !== undefined) {
        return { api: driverApi, version: '', errors: {}, ...kinds[builtIn] };
      }
      try {
        return describeDriver(locateDriver(wanted, process.cwd()));
      } catch (error) {
        throw unusable(wanted, error);
      }
    })();
    if (session.json) {
      session.printJson(description);
      return;
    }
    const { t, locale } = session;
    const { kind, version, api, title, options, errors } = description;
    const facts = version === '' ? kind : `${kind} ${version}, API ${api}`;
    session.paragraph(`${inLanguage(title, locale)} (${facts})`);
    session.line();
    session.table(Object.entries(options), [
      { title: t('cli.column.setting'), cell: ([name]) => `registry.options.${name}` },
      { title: t('cli.column.value'), cell: ([, option]) => shown(option.default) },
      { title: t('cli.column.meaning'), cell: ([, option]) => describeOption(option, locale) },
    ]);
    if (Object.keys(errors).length === 0) return;
    session.line();
    session.table(Object.entries(errors), [
      { title: t('cli.column.code'), cell: ([code]) => code },
      { title: t('cli.column.meaning'), cell: ([, text]) => inLanguage(text, locale) },
    ]);
  },
};

export const driverCommand: CommandSpec = {
  name: 'driver',
  about: 'cli.about.driver',
  examples: [],
  subcommands: [newCommand, testCommand, showCommand],
};

function printResult(session: Session, { outcome, group, name, reason }: PromiseResult): void {
  const marks = {
    kept: ['✓', 'good'],
    broken: ['✗', 'bad'],
    inapplicable: ['–', 'quiet'],
  } as const;
  const [mark, tone] = marks[outcome];
  session.line(`${session.style.paint(mark, tone)} ${group}: ${name}`);
  if (reason !== '') session.paragraph(reason, '    ');
}

function brief({ group, name, outcome, reason }: PromiseResult): object {
  return { group, name, outcome, reason };
}

function shown(value: unknown): string {
  if (value === undefined) return '–';
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function unusable(name: string, error: unknown): SyncerError {
  if (error instanceof SyncerError) return error;
  const reason = errorMessage(error);
  return new SyncerError(
    'registry.plugin-broken',
    { name, reason, known: driverNames.join(', ') },
    error,
  );
}
