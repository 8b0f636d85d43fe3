// Follows a start with a manager's change (config/live/trial.ts), until the site can be reached again or time is up.

import { levelKey } from '../../proto/compatibility.ts';
import type { Fleet } from '../api/control/fleet/fleet.ts';
import type { ConfigInput } from '../config/input.ts';
import { ConfigFile } from '../config/live/file.ts';
import { Trial, trialSeconds } from '../config/live/trial.ts';
import type { LoadedConfig } from '../config/load.ts';
import type { Config } from '../config/schema.ts';
import { usesLinks } from '../mesh/security-mode.ts';
import { because } from '../model/reason.ts';
import type { Clock, Timer } from '../support/clock.ts';
import { loadChecked } from './load-checked.ts';

/** A manager, or any member of another site. */
export type Witness = 'manager' | 'pool';

const askEveryMs = 1_000;
const maxAsked = 8;

export interface TrialWatch {
  /** Resolves if the change has to be undone, which the next start does. */
  readonly failed: Promise<'restart'>;
  stop(): void;
}

/** Returns the trial of the daemon with this configuration, even if that has errors. */
export function openTrial(input: ConfigInput, { entries }: LoadedConfig, clock: Clock): Trial {
  const dataDir = String(entries.find(({ key }) => key === 'dataDir')?.value);
  return new Trial(new ConfigFile(input, loadChecked), dataDir, clock);
}

/** Call it before the syncer starts, so that a start that hangs fails, too. */
export function watchTrial(
  trial: Pick<Trial, 'keys' | 'pass' | 'fail' | 'end'>,
  config: Config,
  reaches: (witness: Witness) => Promise<boolean>,
  clock: Clock,
): TrialWatch {
  const { promise: failed, resolve } = Promise.withResolvers<'restart'>();
  const { keys } = trial;
  if (keys.length === 0) return { failed, stop: () => undefined };
  // A manager may be asleep. But with other relays, a site can reach its hub and no longer its manager.
  const changesRoutes = keys.some(
    (key) =>
      /^peers\.(?:through|relay|relayThrough)$/.test(key) ||
      (key === levelKey && !usesLinks(config)),
  );
  const witness = changesRoutes ? 'manager' : 'pool';
  let state: 'trying' | 'passed' | 'stopped' = 'trying';
  // A further change has come over a working connection, and has its own trial.
  const isCurrent = (): boolean => trial.keys === keys;

  const ask = async (): Promise<void> => {
    const isReached = await reaches(witness);
    if (state !== 'trying' || !isCurrent()) return;
    if (isReached) {
      state = 'passed';
      trial.pass();
    } else asking = askSoon();
  };
  const stop = (): void => {
    asking.cancel();
    deadline.cancel();
    if (state === 'passed' && isCurrent()) trial.end();
    state = 'stopped';
  };
  const askSoon = (): Timer => clock.after(askEveryMs, () => void ask());
  let asking = askSoon();
  const deadline = clock.after(trialSeconds * 1_000, () => {
    const cause = because('trial-cut-off', { witness, seconds: trialSeconds });
    if (state === 'trying' && isCurrent() && trial.fail(cause)) resolve('restart');
    stop();
  });
  return { failed, stop };
}

/** Whether a connection with mutual TLS can be opened. What gossip says may be from before the restart. */
export function reachesWitness(
  { channels, managers }: Fleet,
  own: string,
  witness: Witness,
): Promise<boolean> {
  const roles = managers.roles();
  const attempts = channels
    .syncers()
    .filter(({ site, isAlive }) => isAlive && (witness === 'pool' ? site !== own : roles.has(site)))
    .slice(0, maxAsked)
    .map(async (to) => (await channels.connect(to)).close());
  return Promise.any(attempts).then(
    () => true,
    () => false,
  );
}
