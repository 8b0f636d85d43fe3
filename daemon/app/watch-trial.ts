// Applies the test of upgrade/health.ts to changed settings (config/live/trial.ts): notes what works before their restart,
// and demands it afterwards.

import { regressionText } from '../../proto/program/upgrade-text.ts';
import type { Reach } from '../api/control/fleet/reach.ts';
import type { ConfigInput } from '../config/input.ts';
import { ConfigFile } from '../config/live/file.ts';
import { partsOf } from '../config/live/trial-parts.ts';
import { reportedMs } from '../config/live/trial-report.ts';
import { trialSeconds as seconds, type Trial, type TrialRecord } from '../config/live/trial.ts';
import { Trials } from '../config/live/trials.ts';
import type { LoadedConfig } from '../config/load.ts';
import { because, type Reason } from '../model/reason.ts';
import type { Health } from '../store/data-dir/health-schema.ts';
import { untilAborted } from '../support/abort.ts';
import { sleep, type Clock } from '../support/clock.ts';
import { compareWith, measureHealth, type Examined } from '../upgrade/health.ts';
import { loadChecked } from './load-checked.ts';

export interface OnTrial {
  readonly examined: Examined;
  /** `undefined` outside a closed pool. */
  readonly reach: Pick<Reach, 'running' | 'missing'> | undefined;
}

const roundMs = 500;
const missingMs = 5_000;
/** For a change after which the syncer was killed at once. */
const unmeasured: Health = {
  readsRegistry: false,
  oneMayFail: false,
  importsFrom: [],
  exportsTo: [],
  errors: [],
};

/** Returns the trials of the daemon with this configuration, even if that has errors. */
export function openTrial(input: ConfigInput, { entries }: LoadedConfig, clock: Clock): Trials {
  const dataDir = String(entries.find(({ key }) => key === 'dataDir')?.value);
  return new Trials(new ConfigFile(input, loadChecked), dataDir, clock);
}

/** Call it before the syncer starts, so that a start that hangs fails, too. `failed` resolves if a restart has to undo the change. */
export function watchTrial(trial: Trial, syncer: () => OnTrial | undefined, clock: Clock) {
  const { promise: failed, resolve } = Promise.withResolvers<'restart'>();
  const stopping = new AbortController();
  const deadlineMs = clock.monotonicMs() + seconds * 1_000;
  let verdict: true | Reason = because('trial-hangs', { seconds });
  const timer = trial.watch(
    () => (verdict === true || clock.monotonicMs() >= deadlineMs ? verdict : undefined),
    (hasPassed) => hasPassed || resolve('restart'),
  );
  stopping.signal.addEventListener('abort', () => timer.cancel());
  /** Ends when the syncer stops. A trial whose step has failed is undone at its deadline. */
  const repeat = async (
    pause: () => Promise<void>,
    step: (site: OnTrial) => Promise<void>,
  ): Promise<void> => {
    while (
      await pause().then(
        () => true,
        () => false,
      )
    ) {
      const site = syncer();
      if (site !== undefined) await step(site).catch(() => undefined);
    }
  };
  const untilRound = async (): Promise<void> => {
    await untilAborted(trial.untilOpen(), stopping.signal);
    await sleep(clock, roundMs, stopping.signal);
  };
  const untilRollCall = (): Promise<void> => sleep(clock, missingMs, stopping.signal);

  const judge = trial.running && judgeOf(trial.running, clock);
  void repeat(untilRound, async ({ examined }) => {
    if (trial.running === undefined) await noteHealth(trial, examined);
    else if (judge !== undefined && verdict !== true) verdict = await judge(examined);
  });
  void repeat(untilRollCall, async ({ reach }) => {
    const { record } = trial;
    if (record === undefined || clock.nowMs() - (record.passedMs ?? -Infinity) >= reportedMs)
      return;
    const sites = await reach?.missing(record.sites ?? []);
    if (record === trial.record && sites && sites.length !== record.sites?.length)
      trial.store(sites.length > 0 ? { ...record, sites } : undefined);
  });

  return {
    failed,
    stop: () => stopping.abort(),
    /** Call it before the syncer stops. A change may be only a moment old, or the registry may have failed since. */
    async noteHealth(): Promise<void> {
      const site = syncer();
      if (site && !trial.running)
        await noteHealth(trial, site.examined, true).catch(() => undefined);
    },
  };
}

function judgeOf(record: TrialRecord, clock: Clock) {
  const { health = unmeasured, isLocal = false } = record;
  // A manager's request proves that it has got through.
  const before = isLocal ? health : { ...health, hasManager: true };
  const regressionsAt = compareWith(before, partsOf(record), clock);
  return async (site: Examined): Promise<true | Reason> => {
    const found = await regressionsAt(site);
    if (found === undefined) return true;
    if (found.manager) return because('trial-cut-off', { witness: 'manager', seconds });
    return because('trial-worse', { regression: regressionText(found), seconds });
  };
}

/** Stores the health with a change that waits for its restart. */
async function noteHealth(trial: Trial, site: Examined, isStopping = false): Promise<void> {
  const { record } = trial;
  if (record?.texts === undefined || record.undone !== undefined) return;
  if (record.health !== undefined && !isStopping) return;
  // A syncer that stops may have said goodbye to the others already.
  const parts = partsOf(record).filter(
    (part) => part !== 'manager' || (record.isLocal === true && record.health === undefined),
  );
  const now = await measureHealth(site, parts);
  const { readsRegistry, writesRegistry } = now;
  const health = { ...(record.health ?? now), readsRegistry, writesRegistry };
  if (trial.record === record) trial.store({ ...record, health });
}
