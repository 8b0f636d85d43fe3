// This syncer as a member of gossip: its settings, and what it announces.

import { randomBytes } from 'node:crypto';
import type { Config } from '../config/schema.ts';
import { hostPort } from '../support/address.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { writeTags, type SyncerTags } from './directory/tags.ts';
import { createGossipPool, gossipWorker } from './gossip/worker/worker-pool.ts';
import { type PoolSetup } from './security-mode.ts';

/** The `syncer.replication` version that we announce in the pool. */
const replicationApi = 1;

interface OwnMemberOptions {
  readonly node: string;
  /** Those that do not follow from the configuration. */
  readonly tags: Omit<SyncerTags, 'tls' | 'api'>;
  readonly preferredHost: string | undefined;
  readonly alwaysRejoins: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Returns gossip, not started, and the tags that it begins with. */
export function createOwnMember(config: Config, security: PoolSetup, options: OwnMemberOptions) {
  const { node, preferredHost, alwaysRejoins, clock, logger } = options;
  const { advertise } = config.rpc;
  const tags: SyncerTags = {
    ...options.tags,
    tls: security.tls !== undefined || security.pool?.roster.isClosed === true,
    api: replicationApi,
    runId: randomBytes(6).toString('hex'),
    hasLinks: security.pool !== undefined,
    ...(advertise && { rpcAddress: hostPort(advertise.host, advertise.port) }),
  };
  const settings = {
    node,
    bind: security.listen(config.gossip.bind),
    ...(config.gossip.advertise && { advertise: config.gossip.advertise }),
    joinAddresses: config.gossip.join,
    preferredHost,
    tags: writeTags(tags),
    profile: config.gossip.profile,
    ...security.gossip,
    rejoinAfterLeave: config.gossip.rejoinAfterLeave || alwaysRejoins,
  };
  return { tags, gossip: createGossipPool(settings, { clock, logger }) };
}

/** Loads the thread of the member in advance. */
export function preloadOwnMember(): void {
  gossipWorker.preload();
}
