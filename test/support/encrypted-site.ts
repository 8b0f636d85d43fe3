// Closes the pool of a site with three replicas, and checks who gets into their etcd.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { ownServerName } from '../../daemon/ha/etcd-member/certificates.ts';
import { memberAccess } from '../../daemon/ha/etcd-member/member.ts';
import { fetchVersion } from '../../daemon/ha/etcd-member/version.ts';
import { createEtcdClient, type EtcdAccess } from '../../daemon/support/etcd/client.ts';
import type { TlsTexts } from '../../daemon/support/renewed-certificates.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import type { ClusterState, SecureResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import { poll } from './poll.ts';
import type { ReplicaSite } from './replica-sites.ts';
import { askSyncer } from './run-syncer.ts';

const limitMs = 180_000;

export const dataDirOf = (site: ReplicaSite, node: string): string =>
  site.machines.get(node)?.dataDir ?? '';

/** Returns the JSON output of a command. Repeats it while the daemon restarts. */
export function ask<Answer>(dataDir: string, ...words: string[]): Promise<Answer> {
  return poll(
    async () => {
      const { out, error } = await askSyncer(dataDir, [...words, '--json']);
      if (out === '') throw new Error(error);
      return JSON.parse(out) as Answer;
    },
    limitMs,
    1_000,
  );
}

/** Waits until `syncer replicas status` at a replica says this. */
export async function statusSays(site: ReplicaSite, node: string, words: string): Promise<void> {
  await poll(
    async () => {
      const { out } = await askSyncer(dataDirOf(site, node), ['replicas', 'status']);
      expect(out.replaceAll(/\s+/g, ' ')).toContain(words);
      return true;
    },
    limitMs,
    1_000,
  );
}

/** Runs `syncer secure` at a replica. Returns the function that lets another syncer join with its invitation. */
export async function secure(
  site: ReplicaSite,
  at: string,
): Promise<(node: string, dataDir?: string) => Promise<void>> {
  const { invitations } = await ask<SecureResponse>(dataDirOf(site, at), 'secure');
  return async (node, dataDir = dataDirOf(site, node)) => {
    expect(invitations.map((one) => one.node)).toContain(node);
    await ask(dataDir, 'join', invitations.find((one) => one.node === node)!.code);
  };
}

/** Returns what `syncer replicas status --json` shows, at a fraction of its cost. */
export async function stateOf(site: ReplicaSite, node: string): Promise<ClusterState> {
  const client = await connectControl(controlAddress(dataDirOf(site, node)), { version: 'test' });
  try {
    return await client.call('getCluster', {});
  } finally {
    client.close();
  }
}

/** Waits until all replicas agree on a leader and on `encrypted`, and one more machine may fail. */
export function settled(site: ReplicaSite, encrypted: boolean | undefined): Promise<ClusterState> {
  return poll(
    async () => {
      const states = await Promise.all(
        [...site.machines.keys()].map((node) => stateOf(site, node)),
      );
      const leader = states[0]?.leader ?? 'somebody';
      expect(states.map((one) => [one.leader, one.oneMayFail, one.etcd?.encrypted])).toEqual(
        states.map(() => [leader, true, encrypted]),
      );
      return states[0];
    },
    limitMs,
    1_000,
  );
}

/** Returns the certificate and key of a replica's member. */
export function certificateOf(site: ReplicaSite, node: string): TlsTexts {
  const { cert, key } = memberAccess(path.join(dataDirOf(site, node), 'etcd')).tls ?? {};
  return { cert, key };
}

/**
 * Returns the ways by which a caller with this certificate gets into the etcd of a replica. The peer port serves the
 * whole client API too.
 */
export async function waysIn(
  site: ReplicaSite,
  node: string,
  own: TlsTexts,
): Promise<readonly string[]> {
  const directory = path.join(dataDirOf(site, node), 'etcd');
  const ca = readFileSync(path.join(directory, 'tls', 'own-root.pem'), 'utf8');
  const ports = {
    peer: site.machines.get(node)?.etcd,
    client: new URL(memberAccess(directory).endpoints[0] ?? '').port,
  };
  const tries = Object.entries(ports).flatMap(([name, port]) =>
    ['http', 'https'].map(async (scheme) => {
      const url = `${scheme}://127.0.0.1:${port}`;
      const tls = { ...own, ca };
      const secured = scheme === 'https' ? { tls, serverName: ownServerName } : {};
      const isIn =
        (await reads({ endpoints: [url], ...secured })) ||
        (await fetchVersion(url, tls)) !== undefined;
      return isIn ? [`${name} ${scheme}`] : [];
    }),
  );
  return (await Promise.all(tries)).flat();
}

async function reads(access: EtcdAccess): Promise<boolean> {
  const client = createEtcdClient(access);
  try {
    await client.get('/any');
    return true;
  } catch {
    return false;
  } finally {
    client.close();
  }
}
