// `syncer demo`: sample sites on this machine, and a live view of the changes between them.

import { resolve } from 'node:path';
import { systemClock, sleep } from '../../support/clock.ts';
import { exitCodes } from '../../../proto/errors.ts';
import { textOption, type CommandSpec } from '../command.ts';
import type { RunningDemo } from '../demo/demo.ts';
import { demoPicture, stepText, summaryOf, summaryText } from '../demo/picture.ts';
import type { StepKind, StepResult } from '../demo/steps.ts';
import { openScreen } from '../screen.ts';
import type { Session } from '../session.ts';
import { truncate, wrap } from '../width.ts';

/** The steps of `--once`: every kind of change, in both directions. */
const onceKinds: readonly StepKind[] = [
  ...Array.from({ length: 8 }, (): StepKind => 'register'),
  ...Array.from({ length: 4 }, (): StepKind => 'status'),
  ...Array.from({ length: 4 }, (): StepKind => 'properties'),
  ...Array.from({ length: 4 }, (): StepKind => 'remove'),
];

/** Pause between two steps without `--once`. */
const pauseMs = 700;
/** Steps that are kept for the picture and its medians. */
const stepsKept = 200;

export const demoCommand: CommandSpec = {
  name: 'demo',
  about: 'cli.about.demo',
  examples: ['syncer demo', 'syncer demo --once', 'syncer demo --once --json'],
  options: [
    { flags: '--once', about: 'cli.option.demo-once' },
    { flags: '--data-dir <directory>', about: 'cli.option.demo-data-dir' },
  ],
  local: true,
  exits: ['failure'],
  async run(session, _args, options) {
    const { json, version, t } = session;
    const isInteractive = options.once !== true;
    const named = textOption(options, 'dataDir');
    const folder = named === undefined ? undefined : resolve(named);
    if (!json) session.line(t('cli.demo.starting'));
    // Loaded here, so that the other commands start without the daemon's parts.
    const { withDemo } = await import('../demo/demo.ts');
    try {
      return await withDemo(
        { version, folder, isInteractive, wantsPage: isInteractive && !json },
        (demo) => (isInteractive ? endless(session, demo) : once(session, demo)),
      );
    } catch (error) {
      // An interrupted `--once` has not shown that every change arrives.
      if (session.io.interrupt.aborted) return exitCodes.failure;
      throw error;
    }
  },
};

/** Measures every kind of change. The exit code says whether all of them arrived. */
async function once(session: Session, { applications }: RunningDemo): Promise<number> {
  const steps: StepResult[] = [];
  // Not counted: it includes the time that the two syncers take to find each other.
  await applications.step('register', session.io.interrupt);
  for (const kind of onceKinds) {
    const step = await applications.step(kind, session.io.interrupt);
    steps.push(step);
    if (!session.json) session.line(stepText(step, session.t));
  }
  const { crossed, medianMs, worstMs } = summaryOf(steps);
  if (session.json) session.printJson({ steps, crossed, medianMs, worstMs });
  else {
    session.line();
    session.line(summaryText(steps, session.t));
  }
  return crossed === steps.length ? 0 : 1;
}

/** Runs until Ctrl-C, with a live picture on a terminal and one line per step elsewhere. */
async function endless(session: Session, demo: RunningDemo): Promise<number> {
  const { io, t, style } = session;
  const { applications, link, pageLink } = demo;
  const steps: StepResult[] = [];
  const page = pageLink === undefined ? [] : [t('cli.demo.page'), pageLink];
  const show = (): void => {
    const notes = [
      ...(link.isCut
        ? wrap(t('cli.demo.cut'), io.columns - 1).map((line) => style.paint(line, 'warning'))
        : []),
      // A terminal wraps a long link by itself, and keeps it clickable.
      ...(pageLink === undefined ? [] : [...page, '']),
      style.paint(truncate(t('cli.demo.method'), io.columns - 1), 'quiet'),
      io.onKey === undefined ? t('cli.demo.ends') : t('cli.demo.keys', { cut: String(link.isCut) }),
    ];
    const rows = io.rows - Math.floor((pageLink?.length ?? 0) / io.columns);
    screen?.show(
      demoPicture(demo.measuredSites(), steps, notes, t, style, { columns: io.columns, rows }),
    );
  };
  const screen = io.isTerminal ? openScreen(io) : undefined;
  const onKey = (key: string): void => {
    if (key.toLowerCase() === 'c') link.toggle();
    show();
  };
  const stopKeys = screen && io.onKey?.(onKey);
  if (screen === undefined) for (const line of page) session.line(line);
  show();
  const ended = (): boolean => io.interrupt.aborted;
  while (!ended()) {
    try {
      const step = await applications.step(applications.nextKind(), io.interrupt);
      steps.push(step);
      if (steps.length > stepsKept) steps.shift();
      if (screen === undefined) session.line(stepText(step, t));
      else show();
      await sleep(systemClock, pauseMs, io.interrupt);
    } catch (error) {
      if (ended()) break;
      stopKeys?.();
      screen?.close();
      throw error;
    }
  }
  stopKeys?.();
  screen?.close();
  if (screen !== undefined && steps.length > 0) session.line(summaryText(steps, t));
  return exitCodes.ok;
}
