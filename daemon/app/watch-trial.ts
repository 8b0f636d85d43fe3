// The success check of a manager's change (config/live/trial.ts): whether the site can be reached again in time.

import type { Reach } from '../api/control/fleet/reach.ts';
import type { ConfigInput } from '../config/input.ts';
import { affectsReach } from '../config/live/diff.ts';
import { ConfigFile } from '../config/live/file.ts';
import { reportedMs } from '../config/live/trial-report.ts';
import { trialSeconds, type Trial } from '../config/live/trial.ts';
import { Trials } from '../config/live/trials.ts';
import type { LoadedConfig } from '../config/load.ts';
import { because } from '../model/reason.ts';
import { sleep, type Clock } from '../support/clock.ts';
import { loadChecked } from './load-checked.ts';

/** Returns the trials of the daemon with this configuration, even if that has errors. */
export function openTrial(input: ConfigInput, { entries }: LoadedConfig, clock: Clock): Trials {
  const dataDir = String(entries.find(({ key }) => key === 'dataDir')?.value);
  return new Trials(new ConfigFile(input, loadChecked), dataDir, clock);
}

/** Call it before the syncer starts, so that a start that hangs fails, too. `failed` resolves if a restart has to undo the change. */
export function watchTrial(trial: Trial, reach: () => Reach | undefined, clock: Clock) {
  const { promise: failed, resolve } = Promise.withResolvers<'restart'>();
  const stopping = new AbortController();
  // A manager may be asleep, so only a change that could lock it out waits for one.
  const witness = trial.keys.some(affectsReach) ? 'manager' : 'pool';
  const deadlineMs = clock.monotonicMs() + trialSeconds * 1_000;
  const cutOff = because('trial-cut-off', { witness, seconds: trialSeconds });
  let isReached = false;
  const timer = trial.watch(
    () => isReached || (clock.monotonicMs() >= deadlineMs ? cutOff : undefined),
    (hasPassed) => hasPassed || resolve('restart'),
  );
  const ask = async (): Promise<void> => {
    while (trial.keys.length > 0) {
      await sleep(clock, 500, stopping.signal);
      isReached ||= (await reach()?.[witness]()) === true;
    }
    while (clock.nowMs() - (trial.record?.passedMs ?? -Infinity) < reportedMs) {
      const { record } = trial;
      const sites = await reach()?.missing(record?.sites ?? []);
      if (record && record === trial.record && sites && sites.length !== record.sites?.length)
        trial.store(sites.length > 0 ? { ...record, sites } : undefined);
      await sleep(clock, 5_000, stopping.signal);
    }
  };
  // It only rejects when it is stopped.
  ask().catch(() => undefined);
  stopping.signal.addEventListener('abort', () => timer.cancel());
  return { failed, stop: () => stopping.abort() };
}
