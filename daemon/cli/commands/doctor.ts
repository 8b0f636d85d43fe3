// `syncer doctor`: runs the self-checks in the daemon, or in this process if none runs.

import { checkTitle, isPeerCheck } from '../../../proto/status/checks.ts';
import type { ControlClient } from '../../../proto/control/client.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { renderText } from '../../../proto/status/health.ts';
import type { DiagnosticResult } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { CommandSpec, OptionValues } from '../command.ts';
import { configOptions } from '../config/flags.ts';
import { refused } from '../problem-list.ts';
import type { Session } from '../session.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import { markOf } from '../style.ts';

export const doctorOptions = [
  { flags: '--socket <path>', about: 'cli.option.socket' },
  ...configOptions,
] as const;

export const doctorCommand: CommandSpec = {
  name: 'doctor',
  arguments: '[checks...]',
  about: 'cli.about.doctor',
  examples: ['syncer doctor', 'syncer doctor peers', 'syncer doctor registry ports --json'],
  options: doctorOptions,
  ownDataDir: true,
  allowsAt: true,
  exits: ['config'],
  async run(session, checks, options) {
    const client = await connectIfRunning(session);
    const pending =
      client?.stream('runDiagnostics', { checks: [...checks] }, session.io.interrupt) ??
      (await localResults(session, checks, options));
    // Not earlier: reading the settings may hand this command over to a version from afar.
    if (client === undefined && !session.json) session.line(session.t('cli.say.doctor-alone'));
    const found = await Array.fromAsync(pending);
    const sites = found
      .filter(({ id }) => isPeerCheck(id))
      .sort((a, b) => compareStrings(a.id, b.id));
    const results = [...sites, ...found.filter(({ id }) => !isPeerCheck(id))];
    if (session.json) session.printJson({ results });
    else {
      for (const result of results) printResult(session, result);
      session.line(summary(session, results));
    }
    return results.some(({ status }) => status === 'fail') ? exitCodes.failure : exitCodes.ok;
  },
};

export async function connectIfRunning(session: Session): Promise<ControlClient | undefined> {
  try {
    return await session.connect();
  } catch (error) {
    if (error instanceof SyncerError && error.code === 'control.not-running') return undefined;
    throw error;
  }
}

/** Runs the checks in this process. */
export async function localResults(
  session: Session,
  checks: readonly string[],
  options: OptionValues,
): Promise<AsyncIterable<DiagnosticResult>> {
  // Loaded here, because a daemon usually runs the checks.
  const { configInput, loadFrom, orOfService } = await import('../config-options.ts');
  const { configFileOf } = await import('../../config/load.ts');
  const given = orOfService(options, session.io);
  const { config, problems, entries } = loadFrom(given, session.io);
  if (config === undefined) throw refused(session, problems);
  const { runChecks } = await import('../../monitor/diagnostics/run-checks.ts');
  const { createCheckContext } = await import('../../monitor/diagnostics/context.ts');
  const set = entries.filter(({ source }) => !['default', 'derived'].includes(source.kind));
  const file = configFileOf(configInput(given, session.io));
  const keys = set.map(({ key }) => key);
  const context = createCheckContext(config, session.io.clock, undefined, keys, file);
  return runChecks(context, checks, session.io.interrupt);
}

function printResult(session: Session, { id, status, text, remedy }: DiagnosticResult): void {
  const { mark, tone } = markOf(status);
  const nowMs = session.nowMs();
  const title = checkTitle(id, session.t);
  const finding = text === undefined ? '' : renderText(text, session.t, nowMs);
  session.paragraph(
    session.t('cli.say.finding', { title, finding }),
    '  ',
    `${session.style.paint(mark, tone)} `,
  );
  if (remedy !== undefined) session.paragraph(renderText(remedy, session.t, nowMs), '    ', '  → ');
}

function summary(session: Session, results: readonly DiagnosticResult[]): string {
  const count = (wanted: string): number =>
    results.filter(({ status }) => status === wanted).length;
  return session.t('cli.say.doctor', {
    ok: count('ok'),
    warn: count('warn'),
    fail: count('fail'),
    skipped: count('skipped'),
  });
}
