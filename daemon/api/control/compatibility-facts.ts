// Gathers what the plan for another compatibility level needs to know about this daemon.

import { isIPv4 } from 'node:net';
import { isLevel, levels, newestLevel } from '../../../proto/compatibility.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { isServiceDirectory } from '../../../proto/service/paths.ts';
import { registeredService } from '../../../proto/service/service.ts';
import { errorOf } from '../../config/live/errors.ts';
import type { Config } from '../../config/schema.ts';
import { usesPool, waitsForInvitation } from '../../mesh/stay-closed.ts';
import { isWildcard } from '../../support/address.ts';
import { hostAddresses } from '../../support/host-addresses.ts';
import type { LevelFacts } from './compatibility-plan.ts';
import type { ControlBackend } from './ports.ts';

/** `wanted` is empty for the newest level. Rejects with the first problem of the configuration, if it has any. */
export async function levelFacts(
  backend: Pick<
    ControlBackend,
    'identity' | 'engine' | 'sites' | 'poolAdmin' | 'config' | 'poolView'
  >,
  wanted: string,
): Promise<LevelFacts> {
  const { engine, config, identity } = backend;
  const target = wanted === '' ? newestLevel : wanted;
  if (!isLevel(target)) throw wrongArgument('level', wanted, levels.join(', '));
  const after = config.atLevel(target);
  const addresses = after === undefined ? [] : await candidateAddresses(after);
  const service = await registeredService(identity.version).catch(() => undefined);
  const inventory = engine.ruleInventory();
  const before = config.atLevel(inventory.rules.compatibility);
  if (before === undefined || after === undefined) {
    const [problem] = config.validate([]).problems;
    throw problem ? errorOf(problem) : new SyncerError('config.invalid', { count: 1 });
  }
  const own = identity.poolSite ?? identity.cluster;
  const peers = backend.poolView()?.peers ?? [];
  const routes = backend.sites.routes();
  const isClosed = (one: Config): boolean =>
    usesPool(one) || waitsForInvitation(one, config.view().file, []) !== undefined;
  return {
    before,
    after,
    inventory,
    toolCopies: [...engine.toolCopies()],
    members: backend.poolAdmin.view().sites.filter((site) => site !== own),
    hasEdge: [routes, ...routes.sites.values()].some(({ dialsOut }) => dialsOut === true),
    goSites: peers.filter(({ replicates }) => !replicates).map(({ cluster }) => cluster),
    addresses,
    changesPool: isClosed(before) !== isClosed(after),
    otherService: isServiceDirectory(identity.dataDirectory) ? undefined : service?.dataDirectory,
  };
}

async function candidateAddresses({ gossip }: Config): Promise<readonly string[]> {
  if (gossip.advertise !== undefined || !isWildcard(gossip.bind.host)) return [];
  return (await hostAddresses([])).map(({ address }) => address).filter((one) => isIPv4(one));
}
