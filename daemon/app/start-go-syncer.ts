// Connects the adapter for Go syncers to the engine and to replication.

import { GoAdapter } from '../mesh/go-syncer/adapter.ts';
import { goClient } from '../mesh/go-syncer/rpc.ts';
import type { Claim } from '../mesh/membership/claim.ts';
import type { Replication } from '../mesh/replication/replication.ts';
import type { Transport } from '../mesh/transport/transport.ts';
import { readAddress } from '../support/address.ts';
import { sleep } from '../support/clock.ts';
import type { StartContext } from './start-context.ts';
import type { Site, Sync } from './start-site.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';

/** How long a follower waits for its leader to prove that both have the same export. */
const proofTimeoutMs = 5_000;

export function createGoAdapter(
  { config, clock, loggerOf }: StartContext,
  {
    site,
    engine,
    registryKind,
    transport,
  }: Sync & { readonly site: Site; readonly transport: Transport },
  claim: Pick<Claim, 'mayExport'>,
  replication: Replication,
): GoAdapter {
  const { cluster, security } = site;
  const isLeader = (): boolean => engine.status().role === 'leader';
  /** A Go syncer may ask any replica, and would remove what only the leader has so far. */
  const hasCaughtUp = async (): Promise<boolean> => {
    const askedMs = clock.nowMs();
    for (let waitedMs = 0; waitedMs < proofTimeoutMs; waitedMs += 100) {
      const stream = replication
        .streams()
        .find((one) => one.direction === 'import' && one.cluster === cluster);
      if ((stream?.provenEqualMs ?? 0) >= askedMs) return true;
      await sleep(clock, 100);
    }
    return false;
  };
  const adapter = new GoAdapter({
    cluster,
    registryKind,
    source: engine.exportSource,
    storedExport: site.goSyncer?.exported,
    sinkFor: (peer) => engine.peer(peer),
    connect: (peer, address, tls) =>
      goClient(address, transport.credentials(readAddress(address).host, tls, peer)),
    isOffered: () =>
      !isWorkstation(config) &&
      // A pause does not stop this exchange.
      (site.reviewReason() === undefined || engine.status().reviewReason === undefined) &&
      engine.unconfirmed === undefined &&
      security.mode !== 'waiting' &&
      security.pool?.roster.isClosed !== true,
    isLeader,
    isCurrent: async () => (isLeader() || (await hasCaughtUp())) && claim.mayExport(),
    clock,
    logger: loggerOf('replication'),
  });
  engine.onChange(() => adapter.checkOffer());
  return adapter;
}

/** Returns replication with the streams of Go sites among its own, so that every view shows them as ordinary peers. */
export function withGoSites(replication: Replication, goSites: GoAdapter): Replication {
  return {
    ...replication,
    streams: () => [...replication.streams(), ...goSites.streams()],
    onChange(listener) {
      const stops = [replication.onChange(listener), goSites.onChange(listener)];
      return () => stops.forEach((stop) => stop());
    },
  };
}
