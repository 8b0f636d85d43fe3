// What other users do not let the syncer read. Everything else is read and synced. If the syncer has
// lost a right that it had, what it knows may be out of date, and nothing is concluded from what is
// missing.

import type { Instance } from '../../../model/service.ts';
import type { Logger } from '../../../support/logger.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import type { ReadingTrouble, Snapshot } from '../../informer/snapshot-feed.ts';
import { errors, ZooKeeperError } from './client/protocol.ts';
import type { Content } from './content.ts';
import { troubleOf } from './failures.ts';
import type { Tree } from './tree.ts';

/** How often to read what no watch reports. */
const recheckMs = 30_000;

export interface DeniedPaths {
  /** Call this with the instances (`serviceId/instanceId`) that the last run exported. */
  start(exported: readonly string[]): void;
  /** Call this before a reading. */
  reading(nowMs: number): void;
  /** Returns why the result of a read may be out of date. */
  lackIn(snapshot: Snapshot): ReadingTrouble | undefined;
}

export interface DeniedPathsOptions {
  readonly tree: Pick<Tree<Content>, 'denied' | 'markUnwatchedDirty'>;
  readonly wouldHold: (
    path: string,
    instance: Pick<Instance, 'serviceId' | 'instanceId'>,
  ) => boolean;
  readonly logger: Logger;
  /** What to do about missing permissions, for people. */
  readonly rights: string;
}

export function createDeniedPaths({
  tree,
  wouldHold,
  logger,
  rights,
}: DeniedPathsOptions): DeniedPaths {
  const { denied } = tree;
  let remembered: readonly string[] = [];
  let triedAtMs = -Infinity;
  let loggedCount = 0;

  /** Finds permissions that were lost while no syncer was running. */
  const compare = ({ instances }: Snapshot): void => {
    const present = new Set(instances.map(instanceKey));
    for (const key of remembered) {
      if (present.has(key)) continue;
      const slash = key.indexOf('/');
      const ref = { serviceId: key.slice(0, slash), instanceId: key.slice(slash + 1) };
      for (const path of denied.keys()) if (wouldHold(path, ref)) denied.set(path, true);
    }
  };

  return {
    start: (exported) => void (remembered = exported),
    reading(nowMs) {
      if (nowMs - triedAtMs < recheckMs) return;
      triedAtMs = nowMs;
      tree.markUnwatchedDirty();
    },
    lackIn(snapshot) {
      if (denied.size > 0) compare(snapshot);
      remembered = [];
      if (denied.size > loggedCount) {
        const some = [...denied.keys()].slice(0, 10);
        logger.warn({ count: denied.size, some }, 'these nodes cannot be read; all others are');
      }
      loggedCount = denied.size;
      const lost = [...denied].find(([, wasRead]) => wasRead)?.[0];
      if (lost === undefined) return undefined;
      return troubleOf(new ZooKeeperError(errors.noAuth, `read ${lost}`), rights);
    },
  };
}
