// Stores the services with nothing up. Those that are reported are overrides, so each replica knows them and their
// dismissal. A checkpoint of this syncer has the rest, and the native services, which may end while it does not run.

import type { FormerHome } from '../../model/outage.ts';
import { withoutVersion } from '../../model/service.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import { overrideKeys, type OverrideStore } from '../../store/overrides.ts';
import type { StateStore } from '../../store/ports.ts';
import { stateKeys } from '../../store/state-keys.ts';
import type { Clock } from '../../support/clock.ts';
import type { SyncState } from '../plan/state.ts';
import type { LastOrigin } from './loss-cause.ts';

const checkpointKey = stateKeys.serviceCheckpoint;
/** A checkpoint costs a pass over all services. After a crash, a service that ran only briefly may be missed. */
const checkpointMs = 60_000;
/** Replicas read all overrides again and again, and the quarantine of a large site takes thousands of services down. */
const maxShared = 200;

export interface DownRecord {
  sinceMs: number;
  origin?: LastOrigin | undefined;
  formerHomes?: readonly FormerHome[] | undefined;
  /** It has no instances, and nothing explains that. */
  isLost?: boolean | undefined;
  dismissedMs?: number | undefined;
}

interface Checkpoint {
  readonly registry: string;
  readonly natives: readonly string[];
  readonly unshared: readonly (readonly [string, DownRecord])[];
}

export interface DownStoreDependencies {
  readonly state: SyncState;
  readonly store: Pick<StateStore, 'putState'>;
  readonly overrides: OverrideStore;
  readonly driver: Pick<RegistryDriver, 'facts'>;
  readonly clock: Clock;
}

export class DownStore {
  readonly #deps: DownStoreDependencies;
  /** The values of the overrides, by service. */
  readonly #shared = new Map<string, string>();
  #lastText = '';
  #last = { atMs: -Infinity, changes: '' };

  constructor(deps: DownStoreDependencies) {
    this.#deps = deps;
  }

  /** Returns the checkpoint of the last run, unless that was beside another registry. */
  checkpointIn(saved: ReadonlyMap<string, string>): Checkpoint | undefined {
    const found = parse(saved.get(checkpointKey)) as Checkpoint | undefined;
    return found?.registry === this.#registry ? found : undefined;
  }

  /** Takes an override, and returns what it says if it is about a service. */
  take(key: string, value: string | undefined) {
    if (!key.startsWith(overrideKeys.outage)) return undefined;
    const id = key.slice(overrideKeys.outage.length);
    if (value === undefined) this.#shared.delete(id);
    else this.#shared.set(id, value);
    const record = parse(value) as DownRecord | undefined;
    return { id, record: typeof record?.sinceMs === 'number' ? record : undefined };
  }

  share(id: string, record: DownRecord): void {
    const hasRoom = this.#shared.size < maxShared || this.#shared.has(id);
    if (!hasRoom && record.dismissedMs === undefined) return;
    const value = JSON.stringify(stored(record));
    if (this.#shared.get(id) === value) return;
    this.#shared.set(id, value);
    this.#deps.overrides.putState(overrideKeys.outage + id, value);
  }

  deleteAllBut(records: ReadonlyMap<string, DownRecord>): void {
    for (const id of this.#shared.keys()) {
      if (records.has(id)) continue;
      this.#shared.delete(id);
      this.#deps.overrides.deleteState(overrideKeys.outage + id);
    }
  }

  checkpoint(records: ReadonlyMap<string, DownRecord>, isLast: boolean): void {
    const { state, store, clock } = this.#deps;
    const now = {
      atMs: clock.monotonicMs(),
      changes: `${state.view.nativeChanges} ${records.size} ${this.#shared.size}`,
    };
    const isDue = now.changes !== this.#last.changes && now.atMs - this.#last.atMs >= checkpointMs;
    if (!isDue && !isLast) return;
    this.#last = now;
    const natives = new Set<string>();
    for (const local of state.view.services()) {
      if (local.natives.size > 0) natives.add(withoutVersion(local.keyText));
    }
    const unshared = [...records]
      .filter(([id]) => !this.#shared.has(id))
      .map(([id, record]) => [id, stored(record)] as const);
    const checkpoint: Checkpoint = { registry: this.#registry, natives: [...natives], unshared };
    const text = JSON.stringify(checkpoint);
    if (text !== this.#lastText) store.putState(checkpointKey, text);
    this.#lastText = text;
  }

  get #registry(): string {
    const { state, driver } = this.#deps;
    return `${state.cluster} ${state.driver.kind} ${driver.facts().address}`;
  }
}

function stored({ sinceMs, origin, formerHomes, isLost, dismissedMs }: DownRecord): DownRecord {
  return { sinceMs, origin, formerHomes, isLost, dismissedMs };
}

/** An unreadable value costs a warning about a service, and must not stop the synchronisation. */
function parse(value: string | undefined): unknown {
  try {
    return value === undefined ? undefined : JSON.parse(value);
  } catch {
    return undefined;
  }
}
