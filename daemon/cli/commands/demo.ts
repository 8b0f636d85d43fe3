// `syncer demo`: two registries and two syncers on this machine, and a live view of the changes
// between them.

import { systemClock, sleep } from '../../support/clock.ts';
import { systemRandom } from '../../support/random.ts';
import { errorMessage } from '../../../proto/error-message.ts';
import { exitCodes } from '../../../proto/errors.ts';
import type { CommandSpec } from '../command.ts';
import { DemoLink } from '../demo/link.ts';
import { demoPicture, stepText, summaryOf, summaryText } from '../demo/picture.ts';
import { createRegistryClient } from '../demo/registry-client.ts';
import type { DemoSite } from '../demo/site.ts';
import { DemoApplications, type StepKind, type StepResult } from '../demo/steps.ts';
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
  options: [{ flags: '--once', about: 'cli.option.demo-once' }],
  local: true,
  exits: ['failure'],
  async run(session, _args, options) {
    if (!session.json) session.line(session.t('cli.demo.starting'));
    // Loaded here, so that the other commands start without the daemon's parts.
    const { startDemoSite } = await import('../demo/site.ts');
    const link = new DemoLink();
    const sites: DemoSite[] = [];
    try {
      const first = await startDemoSite('beijing', undefined, link);
      sites.push(first);
      const second = await startDemoSite('shanghai', first.gossip, link);
      sites.push(second);
      const ends = [first, second].map(({ cluster, url }) => ({
        cluster,
        client: createRegistryClient(url),
      }));
      const applications = new DemoApplications(
        ends as [(typeof ends)[0], (typeof ends)[0]],
        link,
        systemClock,
        systemRandom,
      );
      if (options.once === true) return await once(session, applications);
      await endless(session, applications, [first, second], link);
      return exitCodes.ok;
    } catch (error) {
      // An interrupted `--once` has not shown that every change arrives.
      if (session.io.interrupt.aborted) return exitCodes.failure;
      throw error;
    } finally {
      // One after the other: a site waits for seconds if nobody is left to hear that it leaves.
      for (const site of sites.reverse()) await site.close();
      link.close();
    }
  },
};

/** Measures every kind of change. The exit code says whether all of them arrived. */
async function once(session: Session, applications: DemoApplications): Promise<number> {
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
async function endless(
  session: Session,
  applications: DemoApplications,
  sites: readonly [DemoSite, DemoSite],
  link: DemoLink,
): Promise<void> {
  const { io, t, style } = session;
  const steps: StepResult[] = [];
  let page = '';
  const show = (): void => {
    const [left, right] = sites.map(({ cluster, url }) => ({
      cluster,
      url,
      native: applications.running(cluster),
    }));
    if (left === undefined || right === undefined) return;
    const notes = [
      ...(link.isCut
        ? wrap(t('cli.demo.cut'), io.columns - 1).map((line) => style.paint(line, 'warning'))
        : []),
      // A terminal wraps a long link by itself, and keeps it clickable.
      ...(page === '' ? [] : [page, '']),
      style.paint(truncate(t('cli.demo.method'), io.columns - 1), 'quiet'),
      io.onKey === undefined ? t('cli.demo.ends') : t('cli.demo.keys', { cut: String(link.isCut) }),
    ];
    const rows = io.rows - Math.floor(page.length / io.columns);
    screen?.show(demoPicture([left, right], steps, notes, t, style, { columns: io.columns, rows }));
  };
  const screen = io.isTerminal ? openScreen(io) : undefined;
  const onKey = async (key: string): Promise<void> => {
    if (key === 'c') link.toggle();
    if (key === 'p') page = await sites[0].pageLink().catch(errorMessage);
    show();
  };
  const stopKeys = screen && io.onKey?.((key) => void onKey(key.toLowerCase()));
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
}
