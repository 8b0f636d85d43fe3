// `syncer status`: the Overview of the page as text. One sentence first, then figures, then tables.

import { setTimeout } from 'node:timers/promises';
import type { ControlClient } from '../../../proto/control/client.ts';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { fleetSites } from '../../../proto/status/fleet.ts';
import { statusOf, withFailure, type Status } from '../../../proto/status/status.ts';
import type { CommandSpec } from '../command.ts';
import { openScreen } from '../screen.ts';
import type { Session } from '../session.ts';
import { printFittedState } from '../status-summary.ts';
import { printSentence } from '../status-view.ts';

/** Time between two refreshes, or two attempts to connect again. */
const minIntervalMs = 500;
const timeoutMs = 60_000;
/** Errors that end a connection, but not the command. */
const cuts: ReadonlySet<string> = new Set([
  ...['control.not-running', 'control.no-answer', 'control.page-away'],
  ...['manage.away', 'manage.interrupted'],
]);

export const statusCommand: CommandSpec = {
  name: 'status',
  about: 'cli.about.status',
  examples: [
    'syncer status',
    'syncer status --watch',
    'syncer status --json | jq .summary.overall',
    'syncer status --check || syncer system-service status',
  ],
  options: [
    { flags: '-w, --watch', about: 'cli.option.watch' },
    { flags: '--check', about: 'cli.option.status-check' },
  ],
  retiredFlags: ['--strict'],
  list: true,
  exits: ['failure', 'temporary'],
  async run(session, _args, options) {
    if (options.watch === true) {
      await watch(session);
      return exitCodes.ok;
    }
    const client = await session.connect();
    const state = await client.call('getState', { strict: true });
    const status = await fetchStatus(session, client, state);
    const conditions = state.summary?.conditions.map((one) => withFailure(one, state, status));
    if (session.json) session.printJson({ ...state, summary: { ...state.summary, conditions } });
    else if (options.check === true) printSentence(session, state, status);
    else printFittedState(session, state, status);
    return options.check === true ? checkCode(state, status) : exitCodes.ok;
  },
};

/** Only the machine of a manager may ask it for the reports of its sites. */
export async function fetchStatus(
  session: Session,
  client: ControlClient,
  state: State,
): Promise<Status> {
  if (session.target !== undefined) return statusOf(state);
  for await (const { sites } of client.stream('watchManagedSites', {}, session.io.interrupt))
    return statusOf(state, fleetSites(sites, state));
  return statusOf(state);
}

/** One code for each thing that a script can do: nothing, call a person, try again later. */
function checkCode({ summary }: State, { overall, needsPerson }: Status): number {
  const conditions = summary?.conditions ?? [];
  if (needsPerson) return exitCodes.failure;
  const isUnsettled =
    ['starting', 'degraded', 'unknown'].includes(overall) ||
    conditions.some(({ severity }) => severity === 'warning');
  return isUnsettled ? exitCodes.temporary : exitCodes.ok;
}

async function watch(session: Session): Promise<void> {
  const { io, json } = session;
  let client = await session.connect();
  const screen = io.isTerminal && !json ? openScreen(io) : undefined;
  const show = (print: () => void): void => {
    if (screen !== undefined) screen.show(session.linesOf(print));
    else {
      print();
      session.line();
    }
  };
  let merged: State | undefined;
  let status: Status | undefined;
  try {
    for (;;) {
      try {
        for await (const update of client.stream(
          'watchState',
          { minIntervalMs, strict: true },
          io.interrupt,
        )) {
          const now = merged === undefined ? update : merge(merged, update);
          merged = now;
          const judged = json ? undefined : await fetchStatus(session, client, now);
          status = judged;
          if (judged === undefined) session.printJson(now, true);
          else show(() => printFittedState(session, now, judged));
        }
      } catch (error) {
        if (!(error instanceof SyncerError && cuts.has(error.code))) throw error;
      }
      if (io.interrupt.aborted) return;
      // Nobody knows the state until the daemon answers again.
      merged = undefined;
      if (!json) show(() => session.paragraph(session.t('cli.say.reconnecting')));
      client.close();
      client = await reconnected(session, client);
    }
  } finally {
    client.close();
    screen?.close();
    // The last state stays on the terminal.
    if (screen !== undefined && merged && status) printFittedState(session, merged, status);
  }
}

/** Connects again after a restart of the daemon. Rejects if it does not come back within a minute. */
async function reconnected({ io }: Session, before: ControlClient): Promise<ControlClient> {
  const untilMs = io.clock.monotonicMs() + timeoutMs;
  for (;;) {
    await setTimeout(minIntervalMs, undefined, { signal: io.interrupt }).catch(() => undefined);
    try {
      return await before.reconnect();
    } catch (error) {
      if (io.interrupt.aborted) throw new SyncerError('request.cancelled');
      if (io.clock.monotonicMs() > untilMs) throw error;
    }
  }
}

/** Each section in the update replaces the one before (control.proto, WatchState). */
function merge(merged: State, update: State): State {
  return { ...merged, ...Object.fromEntries(Object.entries(update).filter(([, part]) => part)) };
}
