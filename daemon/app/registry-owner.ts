// Connects the check of whose registry this is to the settings, the moves of this site, and its restart.

import { isDeepStrictEqual } from 'node:util';
import { isWorkstation } from '../../proto/status/workstation.ts';
import type { ConfigError } from '../config/live/types.ts';
import type { Config } from '../config/schema.ts';
import type { Directory } from '../mesh/directory/directory.ts';
import { RegistryOwner, type ReadRegistry } from '../mesh/registry-owner/owner.ts';
import type { Instance } from '../model/service.ts';
import { probeRegistryOnce } from '../monitor/diagnostics/context.ts';
import { ownerValues } from '../monitor/health/assess.ts';
import type { SameRegistry } from '../registry/same-registry.ts';
import type { Clock } from '../support/clock.ts';
import type { ReplicaEngine } from '../sync/engine.ts';
import type { StartContext } from './start-context.ts';

interface OwnerParts {
  readonly directory: Directory;
  readonly engine: ReplicaEngine;
  readonly sameRegistry: SameRegistry;
}

/** A person waits for a plan. A registry that takes longer is checked at the next start. */
const planReadMs = 10_000;
const readMs = 120_000;

/** Call it before the engine starts. */
export function watchRegistryOwner(context: StartContext, parts: OwnerParts): RegistryOwner {
  const { config, clock } = context;
  const { directory } = parts;
  const owner = new RegistryOwner({
    ...parts,
    read: readerOf(config, clock, readMs),
    isRival: (site) => isRival(site, directory, (context.rules?.config ?? config).move),
    expectsCompany: config.gossip.join.length > 0 || directory.expected.length > 0,
    restart(why) {
      context.loggerOf('registry').warn({}, `restarting, because ${why}`);
      context.requestExit('restart');
    },
    clock,
  });
  context.onStop('owner of the registry', () => owner.stop());
  return owner;
}

/** See `ControlBackend.registryProblem`. */
export async function registryProblem(
  { config, clock }: StartContext,
  owner: RegistryOwner,
  after: Config,
): Promise<ConfigError | undefined> {
  const choice = ({ registry }: Config) => [registry.kind, registry.addresses, registry.options];
  if (isWorkstation(after) || isDeepStrictEqual(choice(config), choice(after))) return undefined;
  const site = await owner.ownerOf(readerOf(after, clock, planReadMs));
  if (site === undefined) return undefined;
  const parameters = { address: after.registry.addresses.join(', '), ...ownerValues(site) };
  return { code: 'config.registry-taken', parameters, key: 'registry.addresses' };
}

function isRival(site: string, directory: Directory, move: Config['move']): boolean {
  const { successors } = directory;
  const succeeds = (later: string, earlier: string): boolean =>
    successors.predecessorsOf(later).includes(earlier);
  const partners = move.retired === undefined ? [move.from, move.to] : [];
  const isPartner = partners.includes(directory.site) && partners.includes(site);
  if (site === directory.site || isPartner) return false;
  if (succeeds(directory.site, site) || succeeds(site, directory.site)) return false;
  if (!directory.admits(site) || directory.endedSites.includes(site)) return false;
  // A site that has moved or was renamed has left its registry to its successor.
  const isRunning = (): boolean =>
    directory.syncers().some(({ status, info }) => status === 'alive' && info.cluster === site);
  return successors.successorsOf(site).length === 0 || isRunning();
}

function readerOf(config: Config, clock: Clock, timeoutMs: number): ReadRegistry {
  return async (stopped) => {
    const signal = AbortSignal.any([stopped, AbortSignal.timeout(timeoutMs)]);
    let list: readonly Instance[] | undefined;
    try {
      signal.throwIfAborted();
      await probeRegistryOnce(config, clock, signal, ({ instances }) => (list ??= instances));
    } catch {
      // The registry has not answered in time, or its driver cannot be loaded.
    }
    return list;
  };
}
