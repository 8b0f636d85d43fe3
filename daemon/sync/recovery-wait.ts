// Lets a person end the wait for applications after the registry has lost instances. What is still missing is then
// exported as absent, so the guard of each other site decides about its copies.

import { SyncerError } from '../../proto/errors.ts';
import type { Person } from '../model/person.ts';
import { because } from '../model/reason.ts';
import type { RegistryDriver } from '../registry/driver.ts';
import { isWaitForOwners } from '../registry/informer/trust.ts';
import { overrideKeys, type OverrideStore } from '../store/overrides.ts';
import { sleep, type Clock } from '../support/clock.ts';
import type { StartGap } from './export/start-gap.ts';
import type { DecisionLog } from './history/decision-log.ts';
import type { SyncState } from './plan/state.ts';

/** The override for the other replicas, whose drivers wait too. Its value is when it was given. */
const overrideKey = overrideKeys.waitEnded;
/** How long the driver may take to read what is missing once more. */
const timeoutMs = 5_000;

export interface RecoveryWaitDependencies {
  readonly state: SyncState;
  readonly driver: Pick<RegistryDriver, 'stopWaiting' | 'wake'>;
  readonly startGap: Pick<StartGap, 'end'>;
  readonly overrides: OverrideStore;
  readonly decisions: DecisionLog;
  readonly clock: Clock;
}

export class RecoveryWait {
  readonly #deps: RecoveryWaitDependencies;

  constructor(deps: RecoveryWaitDependencies) {
    this.#deps = deps;
  }

  async stop(by?: Person): Promise<boolean> {
    const { overrides, decisions, clock } = this.#deps;
    if (!this.#isWaiting()) return false;
    overrides.putState(overrideKey, String(clock.nowMs()));
    this.#end();
    const about = { cluster: '', service: '', instance: '', ...(by && { by }) };
    decisions.add({ action: 'wait-ended', ...about, reason: because('person-ended-wait') });
    const untilMs = clock.monotonicMs() + timeoutMs;
    while (this.#isWaiting()) {
      if (clock.monotonicMs() >= untilMs) throw new SyncerError('registry.still-waiting', {});
      await sleep(clock, 100);
    }
    return true;
  }

  /** Follows a command that another replica received, unless it was meant for an earlier wait. */
  overrideChanged(key: string, value: string | undefined): void {
    const isCurrent = Number(value) >= this.#deps.state.conditionSinceMs;
    if (key === overrideKey && isCurrent && this.#isWaiting()) this.#end();
  }

  #isWaiting(): boolean {
    const { condition } = this.#deps.state;
    return condition.state === 'unknown' && isWaitForOwners(condition.reason);
  }

  #end(): void {
    const { driver, startGap } = this.#deps;
    startGap.end();
    driver.stopWaiting?.();
    driver.wake();
  }
}
