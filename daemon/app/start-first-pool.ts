// The step of a start in which the three syncers of the chart agree on their pool (ha/first-pool.ts).

import { SyncerError } from '../../proto/errors.ts';
import { etcdAccess } from '../config/registry-access.ts';
import { answerReplicas, askReplicas, keepStepping, replicasAhead } from '../ha/first-pool.ts';
import { namesNobody, sharesService } from '../mesh/closed-by-default.ts';
import { snapshotName } from '../mesh/loopback-only.ts';
import { hasPool } from '../mesh/trust/pool-file.ts';
import { StoredFile } from '../store/data-dir/stored-file.ts';
import type { StartContext } from './start-context.ts';
import type { AdminParts } from './start-mesh.ts';
import type { Site } from './start-site.ts';

/** Returns `admin`, which at a new replica founds no pool beside that of the others. */
export async function startFirstPool(
  context: StartContext,
  { cluster: site, node, security }: Site,
  admin: AdminParts,
): Promise<AdminParts> {
  const { config, clock } = context;
  const access = sharesService(config) ? etcdAccess(config.cluster) : undefined;
  if (access === undefined) return admin;
  const { createEtcdEndpoints } = await import('../ha/etcd-member/endpoints.ts');
  const etcd = createEtcdEndpoints(access);
  const stopped = new AbortController();
  context.onStop('first pool', () => {
    stopped.abort();
    etcd.close();
  });
  const parts = { clock, logger: context.loggerOf('pool') };
  const { poolAdmin } = admin;
  if (security.mode !== 'waiting') {
    const invite = async (forMs: number): Promise<string> =>
      (await poolAdmin.invite({ forMs, addresses: [], ownSite: true })).code;
    const member = { site, node, roster: security.pool?.roster, invite };
    void keepStepping(answerReplicas(etcd, member), parts, stopped.signal);
    return admin;
  }
  if (security.asksReplicas === true) {
    const newcomer = {
      node,
      closes: namesNobody(config),
      found: () => poolAdmin.secure({ finish: false }),
      join: (code: string) => poolAdmin.join({ code }),
      open() {
        new StoredFile(config.dataDir, snapshotName).write('');
        context.requestExit('restart');
      },
    };
    const ask = askReplicas(etcd, newcomer, clock);
    // An operator may have joined a pool meanwhile.
    void keepStepping(async () => hasPool(config.dataDir) || ask(), parts, stopped.signal);
  }
  const requireFirst = async (): Promise<void> => {
    const nodes = await replicasAhead(etcd, node).catch(() => []);
    if (nodes.length > 0) throw new SyncerError('pool.of-replicas', { nodes: nodes.join(', ') });
  };
  return {
    ...admin,
    poolAdmin: {
      ...poolAdmin,
      invite: (request, kind) => requireFirst().then(() => poolAdmin.invite(request, kind)),
      secure: (request) => requireFirst().then(() => poolAdmin.secure(request)),
    },
  };
}
