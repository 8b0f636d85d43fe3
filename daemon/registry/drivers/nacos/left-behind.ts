// Removes copies that only another server of the cluster still lists. A starting server copies everything from the
// others, and misses what is removed meanwhile. It would keep that for minutes.

import type { Clock } from '../../../support/clock.ts';
import { isWrittenAfter } from '../../writer/ownership.ts';
import type { Registrar } from './registrar.ts';
import { keyOf, stampIn } from './codec.ts';
import type { NacosInstance, ServiceLocation } from './wire.ts';

/** Delay before a service is read again if a removal has failed. */
const retryIntervalMs = 1_000;

export interface LeftBehind {
  /** Call this when all servers should know that a copy was removed. */
  removed(copy: NacosInstance): void;
  /** Call this with a copy that another server lists, and the one in use does not. */
  found(copy: NacosInstance): void;
}

export interface LeftBehindParts {
  readonly registrar: Pick<Registrar, 'removeAgain'>;
  readonly clock: Clock;
  /** After this time without a renewal, every server drops a copy by itself. */
  readonly silenceMs: number;
  readAgain(location: ServiceLocation): void;
}

export function createLeftBehind(parts: LeftBehindParts): LeftBehind {
  const { registrar, clock, silenceMs } = parts;
  /** Oldest first. */
  const removals = new Map<string, { readonly epoch: number; readonly atMs: number }>();
  return {
    removed(copy) {
      const atMs = clock.monotonicMs();
      for (const [key, removal] of removals) {
        if (atMs - removal.atMs < silenceMs) break;
        removals.delete(key);
      }
      removals.delete(keyOf(copy));
      removals.set(keyOf(copy), { epoch: stampIn(copy)?.epoch ?? 0, atMs });
      parts.readAgain(copy);
    },
    found(copy) {
      const removal = removals.get(keyOf(copy));
      const stamp = stampIn(copy);
      if (removal === undefined || stamp === undefined || isWrittenAfter(stamp, removal.epoch))
        return;
      void registrar.removeAgain(copy).then(({ ok }) => {
        if (!ok) clock.after(retryIntervalMs, () => parts.readAgain(copy));
      });
    },
  };
}
