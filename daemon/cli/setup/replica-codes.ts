// The three syncers of the chart start with one invitation, but only a site itself can admit its replicas. So the one that
// gets in first invites the other two through their common etcd. That has no login, so the invitation encrypts their codes.

import { hash } from 'node:crypto';
import type { Config } from '../../config/schema.ts';
import { createSealing } from '../../config/sealing.ts';
import { etcdAccess } from '../../config/registry-access.ts';
import { createEtcdEndpoints } from '../../ha/etcd-member/endpoints.ts';
import { readCode } from '../../mesh/trust/code.ts';
import { readPool } from '../../mesh/trust/pool-file.ts';
import { ownPrefix } from '../../store/etcd/mapping.ts';
import { join } from './enrol.ts';
import { hasCode, type LocalDaemon } from './local-daemon.ts';

const key = `${ownPrefix}replica-codes`;
const validSeconds = 86_400;

/** Joins, and returns whether this is the first syncer of its site. The others reject until that has left their codes. */
export async function joinWithReplicas(
  daemon: LocalDaemon,
  { mode, cluster }: Config,
  code: string,
): Promise<boolean> {
  const access = mode === 'cluster' ? etcdAccess(cluster) : undefined;
  if (access === undefined) {
    await join(daemon, code);
    return isFirstOfSite(daemon);
  }
  const sealing = createSealing(
    hash('sha256', Buffer.concat([Buffer.from(key), readCode(code).secret]), 'buffer'),
  );
  const etcd = createEtcdEndpoints(access);
  try {
    const { entry } = await etcd.get(key);
    const left = entry && sealing.open(Buffer.from(entry.value).toString());
    await joinWithAny(daemon, left?.split(' ') ?? [code]);
    if (!isFirstOfSite(daemon)) return false;
    if (left === undefined) {
      const lease = await etcd.grant(validSeconds);
      const value = sealing.seal((await inviteTwo(daemon)).join(' '));
      await etcd.commit([], [{ type: 'put', key, value, lease }]);
    }
    return true;
  } finally {
    etcd.close();
  }
}

function isFirstOfSite({ dataDir }: LocalDaemon): boolean {
  const { roster, key: own, content } = readPool(dataDir);
  return roster.siteOf(roster.admissionOf(own.id)?.by ?? '') !== content.site;
}

async function joinWithAny(
  daemon: LocalDaemon,
  [code = '', ...others]: readonly string[],
): Promise<void> {
  try {
    await join(daemon, code);
  } catch (error) {
    if (others.length === 0 || !hasCode(error, 'invite.used')) throw error;
    await joinWithAny(daemon, others);
  }
}

/** These codes carry no settings, because the chart's file is read-only. */
async function inviteTwo(daemon: LocalDaemon): Promise<readonly string[]> {
  const request = { forMs: validSeconds * 1_000, addresses: [], ownSite: true };
  const invite = async (): Promise<string> => (await daemon.call('invite', request)).code;
  return [await invite(), await invite()];
}
