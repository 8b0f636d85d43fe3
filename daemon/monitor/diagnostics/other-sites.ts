// The other sites that the self-checks try, with and without a running daemon.

import type { Config } from '../../config/schema.ts';
import { splitAddress } from '../../config/addresses.ts';
import { storedAddresses } from '../../mesh/directory/address-book.ts';
import type { SiteAddresses } from '../../mesh/directory/addresses.ts';
import type { MemberCalls } from '../../mesh/member-calls.ts';
import {
  credentialsFor,
  watchCertificates,
  type Certificates,
} from '../../mesh/transport/certificates.ts';
import type { OtherSites } from './check.ts';
import { probeTimeoutMs } from './site-probe.ts';
import type { OtherSite, SiteProbes } from './check.ts';
import { goClient } from '../../mesh/go-syncer/rpc.ts';
import { hasLeft } from '../health/peer-conditions.ts';
import { ClosedPool } from '../../mesh/trust/closed-pool.ts';
import { usesPool } from '../../mesh/stay-closed.ts';
import { probeRpc } from '../../mesh/replication/probe.ts';
import { hostPort } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { silentLogger } from '../../support/logger.ts';
import type { PeerStatus } from '../../sync/types.ts';

type Credentials = (host: string, tls: boolean, site: string) => ReturnType<Certificates['client']>;

interface RunningDaemon extends Pick<MemberCalls, 'ping'> {
  readonly addresses: SiteAddresses;
  readonly peers: readonly PeerStatus[];
  readonly credentials: Credentials;
}

/** Returns the sites that a running daemon knows. */
export function runningSites(config: Config, clock: Clock, daemon: RunningDaemon): OtherSites {
  return {
    sites: collectSites(config, daemon.addresses, daemon.peers),
    rpc: rpcProbe(daemon.credentials, clock),
    ping: (node, address) => daemon.ping(node, splitAddress(address), probeTimeoutMs),
  };
}

/** Returns the sites that the data directory of a stopped daemon remembers. */
export function rememberedSites(config: Config, clock: Clock): OtherSites {
  let pool: ClosedPool | undefined;
  const credentials: Credentials = (host, tls, site) => {
    const { ca, cert, key } = config.tls;
    if (tls && usesPool(config)) {
      return credentialsFor((pool ??= new ClosedPool(config.dataDir, clock)), site);
    }
    const files = {
      ...(ca && { caFile: ca }),
      ...(cert && { certFile: cert }),
      ...(key && { keyFile: key }),
    };
    const certificates = watchCertificates(files, clock, silentLogger);
    certificates.close();
    return certificates.client(tls, host, site);
  };
  return {
    sites: collectSites(config, storedAddresses(config.dataDir), []),
    rpc: rpcProbe(credentials, clock),
  };
}

function rpcProbe(credentials: Credentials, clock: Clock): SiteProbes['rpc'] {
  return async (site, { rpc, tls, isGoSyncer }) => {
    try {
      const given = credentials(splitAddress(rpc).host, tls, site);
      if (isGoSyncer !== true) return await probeRpc(rpc, given, clock, probeTimeoutMs);
      await goClient(rpc, given, probeTimeoutMs).isVersion2();
      return { kind: 'answered' };
    } catch (error) {
      // Our own certificate is unusable, or a Go syncer has not answered.
      const reason = grpcReason(error);
      return reason === 'Deadline exceeded'
        ? { kind: 'silent' }
        : { kind: 'refused', detail: reason };
    }
  };
}

function collectSites(
  config: Config,
  known: SiteAddresses,
  peers: readonly PeerStatus[],
): readonly OtherSite[] {
  const addresses = new Map(known);
  for (const { cluster, address } of config.peers.static) {
    const rpc = hostPort(address.host, address.port);
    addresses.set(cluster, [{ node: '', rpc, tls: config.tls.cert !== undefined }]);
  }
  const statuses = new Map(peers.map((peer) => [peer.cluster, peer]));
  return [...addresses].map(([site, syncers]) => {
    const peer = statuses.get(site);
    if (peer?.link !== 'connected')
      return { cluster: site, syncers, hasLeft: peer !== undefined && hasLeft(peer) };
    const { clockOffsetMs: offsetMs, roundTripMs = 0 } = peer;
    const clock = offsetMs === undefined ? undefined : { offsetMs, errorMs: roundTripMs / 2 };
    return { cluster: site, syncers, stream: { clock } };
  });
}
