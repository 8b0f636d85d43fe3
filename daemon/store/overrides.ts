// Overrides that apply until further notice: paused links, closed sites, and the names of services that have moved. Every
// replica of a cluster must know them, because each may become the next leader.

import { Emitter } from '../../proto/system/emitter.ts';
import type { StateStore } from './ports.ts';

export const overrideKeys = {
  paused: 'paused/',
  pausedAll: 'paused-all',
  retired: 'retired/',
  quarantined: 'quarantined/',
  withdrawn: 'withdrawn',
  waitEnded: 'wait-ended',
  /** Followed by the site that the services move to. */
  formerNames: 'former-names/',
  hasMoved: 'has-moved',
  /** An operator has ended the pause that follows an upgrade (model/review.ts). */
  migrated: 'migrated',
  /** Other overrides may be missing, so nothing is exchanged until `syncer accept`. The value is an `UnconfirmedCause`. */
  unconfirmed: 'unconfirmed',
  /** Followed by a site: whether it inherits the import rules of its predecessors. */
  successor: 'successor/',
  /** Followed by a site that rules name. The value is the key that they mean. */
  siteKey: 'site-key/',
  /** Followed by a host that an open pool admits. The value is its site. */
  admitted: 'admitted/',
  /** Followed by a site: what the leader's probes have found out (sync/reach/findings.ts). */
  probes: 'probes/',
  /** Followed by a service. Sorts last, so that new replicas get the pauses first (ha/single-syncer-overrides.ts). */
  outage: 'without-instances/',
} as const;

export function isOverride(key: string): boolean {
  return Object.values(overrideKeys).some((one) =>
    one.endsWith('/') ? key.startsWith(one) : key === one,
  );
}

/** Outages and dead addresses are found again without a backup. Version 0.5.0 would refuse one with the other two, which it does not know. */
export function needsBackup(key: string): boolean {
  const { migrated, outage, probes, admitted } = overrideKeys;
  return (
    isOverride(key) &&
    key !== migrated &&
    ![outage, probes, admitted].some((one) => key.startsWith(one))
  );
}

/** `value` is `undefined` if the override has ended. */
export type OverrideListener = (key: string, value: string | undefined) => void;

/** The overrides of one syncer, or of all replicas of a cluster (etcd/overrides.ts). */
export interface OverrideStore extends Pick<StateStore, 'putState' | 'deleteState'> {
  /** Calls `listener` with the overrides of other replicas. */
  onChange(listener: OverrideListener): () => void;
}

/** The overrides of a single syncer. During a move, it shares some with the other daemon. */
export interface LocalOverrides extends OverrideStore {
  /** Calls `listener` with the overrides that are set here. */
  onWrite(listener: OverrideListener): () => void;
  /** Takes an override of the other daemon. */
  readonly adopt: OverrideListener;
}

export function localOverrides(
  store: Pick<StateStore, 'putState' | 'deleteState'>,
): LocalOverrides {
  const [writes, changes] = [
    new Emitter<Parameters<OverrideListener>>(),
    new Emitter<Parameters<OverrideListener>>(),
  ];
  const set = (emitter: typeof writes, key: string, value?: string): void => {
    if (value === undefined) store.deleteState(key);
    else store.putState(key, value);
    emitter.emit(key, value);
  };
  return {
    putState: (key, value) => set(writes, key, value),
    deleteState: (key) => set(writes, key),
    adopt: (key, value) => set(changes, key, value),
    onWrite: writes.on,
    onChange: changes.on,
  };
}
