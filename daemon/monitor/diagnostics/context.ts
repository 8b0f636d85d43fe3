// What the self-checks look at, taken from the configuration and from a running daemon.

import { SyncerError } from '../../../proto/errors.ts';
import { findEtcd } from '../../ha/etcd-member/binary.ts';
import { isSupportedEtcd } from '../../ha/etcd-member/version.ts';
import type { Config } from '../../config/schema.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import type { CheckContext, RegistryProbe } from './check.ts';
import type { BadServer, RegistryCondition, RegistryObserver } from '../../registry/driver.ts';
import { createDriver } from '../../registry/catalog/drivers.ts';
import { requireSameRegistry } from '../../registry/same-registry.ts';
import { firstPoolOf } from '../../mesh/closed-by-default.ts';
import { hasOwnCa, usesPool, waitsForInvitation } from '../../mesh/stay-closed.ts';
import type { Clock } from '../../support/clock.ts';
import { serversBehind } from '../../support/dns-watch.ts';
import { silentLogger } from '../../support/logger.ts';
import { systemRandom } from '../../support/random.ts';
import { etcdAccess, registryAccess } from '../../config/registry-access.ts';
import { isLoopbackOnly, onLoopback } from '../../mesh/loopback-only.ts';
import { rememberedSites } from './other-sites.ts';
import { isWorkstation } from '../../../proto/status/workstation.ts';

/**
 * Returns the context of a check run. If no daemon runs, `running` is `undefined`, and `set` has the keys that
 * somebody has set.
 */
export function createCheckContext(
  config: Config,
  clock: Clock,
  running: CheckContext['running'],
  set: readonly string[] = [],
  configFile = '',
): CheckContext {
  const alone = isLoopbackOnly(config, set) ? 'local' : 'open';
  const startsClosed = usesPool(config) || firstPoolOf(config, configFile, set) === 'own';
  const securityMode = running?.securityMode ?? (startsClosed ? 'closed' : alone);
  const closedMarkers =
    running === undefined && securityMode !== 'closed'
      ? waitsForInvitation(config, configFile, set)
      : undefined;
  const isClosed =
    securityMode === 'closed' || securityMode === 'waiting' || closedMarkers !== undefined;
  const isLocal = securityMode === 'local' && !isClosed;
  return {
    clock,
    dataDirectory: config.dataDir,
    storeFile: dataPath(config.dataDir, 'state.db'),
    isLocal,
    isWorkstation: isWorkstation(config),
    bind: isLocal ? onLoopback(config.gossip.bind) : config.gossip.bind,
    rpc: isLocal ? onLoopback(config.rpc.bind) : config.rpc.bind,
    guarded: {
      gossip: isClosed || config.gossip.keys.length > 0,
      rpc: isClosed || hasOwnCa(config),
    },
    advertise: config.gossip.advertise,
    joinAddresses: config.gossip.join,
    registryKind: config.registry.kind,
    registryAddresses: config.registry.addresses,
    registryTls: () => registryAccess(config.registry, config.clusterName).tls,
    askDriver:
      config.registry.kind === 'servicecenter'
        ? undefined
        : (signal) => probeRegistryOnce(config, clock, signal),
    countServers: () => countServers(config.registry.addresses),
    checkServers: () => checkServers(config, clock),
    etcd: createEtcdContext(config),
    ...signInPart(config, clock),
    others: running === undefined ? rememberedSites(config, clock) : undefined,
    closedMarkers,
    running,
  };
}

function signInPart(config: Config, clock: Clock): Pick<CheckContext, 'signIn'> {
  const { issuer } = config.ui.signIn;
  if (issuer === undefined) return {};
  // Loaded only here: few sites use sign-in, and the start should be fast.
  const probe = async () =>
    (await import('../../api/auth/from-config.ts')).probeSignIn(config, clock);
  return { signIn: { issuer, probe } };
}

/** Conditions of a registry that answers, but whose content is not trusted yet. */
const answering: ReadonlySet<string> = new Set(['waiting-for-owners', 'suspicious-loss']);

/** Starts a driver, and stops it as soon as it knows the condition of its registry. */
export async function probeRegistryOnce(
  { registry, clusterName: site, dataDir }: Config,
  clock: Clock,
  signal: AbortSignal,
  changed: RegistryObserver['changed'] = () => undefined,
): Promise<RegistryProbe> {
  const bare = createDriver(
    registry.kind,
    { registry: registryAccess(registry, site), options: registry.options },
    { clock, random: systemRandom, logger: silentLogger },
  );
  const { driver } = requireSameRegistry(bare, registry, {
    dataDir,
    logger: silentLogger,
    readOnly: true,
  });
  const beganMs = clock.monotonicMs();
  try {
    const condition = await new Promise<RegistryCondition>((resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
      const onCondition = (now: RegistryCondition): void => {
        if (now.state === 'answering' || now.reason !== 'starting') resolve(now);
      };
      driver.start({ changed, condition: onCondition }, { known: 0 });
    });
    const { address, version, warnings } = driver.facts();
    const problem =
      condition.state === 'answering' || answering.has(condition.reason) ? undefined : condition;
    return { address, version, warnings, error: problem, tookMs: clock.monotonicMs() - beganMs };
  } finally {
    await driver.stop();
  }
}

async function countServers(addresses: readonly string[]): Promise<number> {
  const hosts = addresses.map((each) => URL.parse(each)?.hostname ?? '');
  const behind = await Promise.all(
    hosts.map(async (host) => (host === '' ? [] : serversBehind(host))),
  );
  return behind.reduce((sum, { length }) => sum + Math.max(1, length), 0);
}

async function checkServers(
  { registry, clusterName }: Config,
  clock: Clock,
): Promise<readonly BadServer[]> {
  const { credentials, ...anonymous } = registryAccess(registry, clusterName);
  // Three refused logins at a ServiceCenter lock out every program on this machine.
  const logsIn = registry.kind !== 'servicecenter';
  const driver = createDriver(
    registry.kind,
    {
      registry: { ...anonymous, ...(logsIn && credentials && { credentials }) },
      options: registry.options,
    },
    { clock, random: systemRandom, logger: silentLogger },
  );
  try {
    const bad = (await driver.builtIn?.checkServers?.()) ?? [];
    return logsIn ? bad : bad.filter(({ detail }) => !/^HTTP 40[13]\b/.test(detail));
  } finally {
    await driver.stop();
  }
}

function createEtcdContext({ mode, cluster }: Config): CheckContext['etcd'] {
  const { etcd: endpoints, etcdBinary: binary } = cluster;
  if (endpoints.length === 0) {
    if (mode === 'single') return undefined;
    return { place: binary, own: true, probe: async () => (await findEtcd(binary)).version };
  }
  const location = endpoints.join(', ');
  return {
    place: location,
    own: false,
    isOfSingle: mode === 'single',
    async probe() {
      const access = etcdAccess(cluster);
      if (access === undefined) throw new Error('no address');
      // Loaded only here: most syncers have no etcd, and its client is large.
      const { createEtcdEndpoints } = await import('../../ha/etcd-member/endpoints.ts');
      const client = createEtcdEndpoints(access);
      try {
        const { version } = await client.status();
        if (!isSupportedEtcd(version)) {
          throw new SyncerError('etcd.unsupported', { binary: location, version });
        }
        return version;
      } finally {
        client.close();
      }
    },
  };
}
