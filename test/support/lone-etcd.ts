// Runs a single etcd in the same way as a replica runs its member.

import { mkdirSync } from 'node:fs';
import { createEtcdClient } from '../../daemon/support/etcd/client.ts';
import { startEtcdMember, type EtcdMember } from '../../daemon/ha/etcd-member/member.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { freePort } from './free-port.ts';
import { poll } from './poll.ts';

/** Starts etcd and waits until it answers. Creates `directory`, which the caller has to remove. */
export async function startLoneEtcd(directory: string): Promise<EtcdMember> {
  mkdirSync(directory, { recursive: true });
  const peerUrl = `http://127.0.0.1:${await freePort()}`;
  const member = await startEtcdMember(
    {
      program: () => 'etcd',
      directory,
      name: 'alone',
      listenHost: '127.0.0.1',
      token: 't',
      peerUrl,
      bootstrap: {
        initialCluster: async () => ({
          initialCluster: [{ name: 'alone', peerUrl }],
          initialState: 'new',
          tls: false,
        }),
        noteRunning: () => undefined,
      },
      failed: () => undefined,
    },
    { clock: systemClock, random: systemRandom, logger: silentLogger },
  );
  const client = createEtcdClient({ endpoints: [member.clientUrl] });
  try {
    await poll(async () => ((await client.status()).version === '' ? undefined : true), 60_000);
  } finally {
    client.close();
  }
  return member;
}
