// Requests about the members of the pool, and the replicas of this site.

import { setImmediate as nextTurn } from 'node:timers/promises';
import type {
  ControlServiceServer,
  LeaveResponse,
} from '../../../../proto/gen/syncer/control/v1/control.ts';
import { SyncerError, wrongArgument } from '../../../../proto/errors.ts';
import type { KeyOperation } from '../../../mesh/member-calls.ts';
import { isManager } from '../../../model/person.ts';
import { because } from '../../../model/reason.ts';
import { longestAbsenceMs } from '../../../model/records.ts';
import { replicasOf, viewCluster } from '../cluster-view.ts';
import { prepareRestart } from '../durability-check.ts';
import type { ControlBackend, PoolAccess } from '../ports.ts';
import { runQuery } from '../query.ts';
import { type Serve } from '../serve.ts';
import { listMembers } from '../state-view.ts';
import { audit, auditRestriction } from './audit.ts';
import { requireRegistry, requireText } from './arguments.ts';

export function poolHandlers(
  backend: Pick<
    ControlBackend,
    | 'identity'
    | 'engine'
    | 'sites'
    | 'pool'
    | 'admission'
    | 'poolAdmin'
    | 'storage'
    | 'audit'
    | 'clock'
    | 'replicas'
    | 'guide'
    | 'lookup'
    | 'rename'
    | 'leave'
    | 'copiesLastMs'
  >,
  serve: Serve,
) {
  const { storage } = backend;
  return {
    listMembers: serve.unary(({ status, cluster }) => ({
      members: listMembers(backend, backend.admission.waitingMembers()).filter(
        (member) =>
          (status === '' || member.status === status) &&
          (cluster === '' || member.cluster === cluster),
      ),
    })),
    query: serve.unary((request) => runQuery(backend, request)),
    leave: serve.unary(async ({ forMs }, _signal, by) => {
      poolOf(backend);
      const absence = absenceOf(forMs, backend.copiesLastMs());
      audit(backend, by, 'left-pool', because('left-pool'));
      const confirm = async (shortLeases: number): Promise<LeaveResponse> => {
        const reason = await storage.flush();
        if (reason !== undefined) throw new SyncerError('store.left-unsaved', { reason });
        return { shortLeases };
      };
      if (!isManager(by)) return confirm(await backend.leave(absence));
      // The goodbye closes the port on which a manager waits for its answer.
      const { promise, resolve, reject } = Promise.withResolvers<LeaveResponse>();
      const answerFirst = async (shortLeases: number): Promise<void> => {
        await confirm(shortLeases).then(resolve, reject);
        await nextTurn();
      };
      backend.leave(absence, answerFirst).catch(reject);
      return promise;
    }),
    forceLeave: serve.unary(async ({ node, prune }, _signal, by) => {
      const pool = poolOf(backend);
      if (!pool.members().some(({ name }) => name === node)) {
        throw new SyncerError('request.not-found', { kind: 'member', name: node });
      }
      await pool.forceLeave(node, prune);
      audit(backend, by, 'member-removed', because('member-removed', { node }));
      return {};
    }),
    keys: serve.unary(async ({ operation, key }, _signal, by) => {
      const outcome = await poolOf(backend).keys(
        keyOperationOf(operation, key),
        key === '' ? undefined : key,
      );
      if (operation !== 'list') audit(backend, by, 'keys', because('keys', { operation }));
      return {
        asked: outcome.asked,
        answered: outcome.answered,
        errors: { ...outcome.errors },
        keys: { ...outcome.keys },
        primaryKeys: { ...outcome.primaryKeys },
      };
    }),
    joinPool: serve.unary(async (request, _signal, by) => {
      const joined = await backend.guide.join(request);
      const { site, newAddress: address } = joined;
      if (address === undefined)
        audit(backend, by, 'joined-pool', because('joined-pool', { site }));
      else audit(backend, by, 'configured', because('new-address', { site, address }));
      return joined;
    }),
    expel: serve.unary(async (request, _signal, by) => {
      requireText('site', request.site);
      const outcome = await auditRestriction(
        backend,
        by,
        'expelled',
        because('expelled', { site: request.site }),
        () => backend.poolAdmin.expel(request, !isManager(by)),
      );
      if (request.removeCopies) await storage.confirmOverrides();
      return outcome;
    }),
    signReplacement: serve.unary((request) => ({
      replacement: backend.poolAdmin.signReplacement(request),
    })),
    renameSite: serve.unary(async ({ name: to, dryRun }, _signal, by) => {
      requireText('name', to);
      const from = backend.identity.cluster;
      await prepareRestart(backend);
      await backend.rename(to, dryRun);
      if (!dryRun) audit(backend, by, 'configured', because('renamed', { from, to }));
      return { from, to };
    }),
    secure: serve.unary((request, _signal, by) =>
      auditRestriction(backend, by, 'secured', because('secured'), () =>
        backend.poolAdmin.secure(request),
      ),
    ),
    getCluster: serve.unary(() => viewCluster(backend)),
    transferLeader: serve.unary(async ({ to }, _signal, by) => {
      const moved = await replicasOf(backend).transferLeader(to);
      if (moved.to !== moved.from)
        audit(backend, by, 'lead-moved', because('lead-moved', { node: moved.to }));
      return moved;
    }),
    removeReplica: serve.unary(async ({ node, rejoin, dismiss }, _signal, by) => {
      requireText('node', node);
      const replicas = replicasOf(backend);
      await (dismiss === true ? backend.guide.dismiss(node) : replicas.remove(node, rejoin));
      audit(backend, by, 'member-removed', because('member-removed', { node }));
      return {};
    }),
    getReplicaSetup: serve.unary(() => backend.guide.setup()),
    inviteReplicas: serve.unary(async (request, _signal, by) => {
      requireRegistry(backend);
      const invitations = await backend.guide.invite(request, isManager(by));
      audit(backend, by, 'invited', because('invited-replicas'));
      return invitations;
    }),
    switchToCluster: serve.unary(async (_request, _signal, by) => {
      requireRegistry(backend);
      await prepareRestart(backend);
      await backend.guide.switchMode();
      audit(backend, by, 'configured', because('switched-to-cluster'));
      return {};
    }),
    cancelReplicas: serve.unary(async (request, _signal, by) => {
      const outcome = await backend.guide.cancel(request);
      audit(backend, by, 'configured', because('replicas-cancelled'));
      return outcome;
    }),
  } satisfies Partial<ControlServiceServer>;
}

function absenceOf(forMs: number | undefined, copiesLastMs: number): number | undefined {
  if (forMs === undefined) return undefined;
  if (!(forMs > 0 && forMs <= longestAbsenceMs))
    throw wrongArgument('for_ms', String(forMs), '1s … 365d');
  // The rest is for the time between the last renewal and the stop, and for the next start.
  const seconds = Math.floor(((5 / 6) * copiesLastMs) / 1_000);
  if (forMs > 1_000 * seconds) throw new SyncerError('control.leave-too-long', { seconds });
  return forMs;
}

function poolOf(backend: Pick<ControlBackend, 'pool'>): PoolAccess {
  if (backend.pool === undefined) throw new SyncerError('control.no-pool');
  return backend.pool;
}

const keyOperations: readonly string[] = ['list', 'install', 'use', 'remove'];
const keyLengths: readonly number[] = [16, 24, 32];

/** Keys are base64 of 16, 24 or 32 bytes (serf.md, keyring). */
function keyOperationOf(operation: string, key: string): KeyOperation {
  if (!keyOperations.includes(operation)) {
    throw wrongArgument('operation', operation, keyOperations.join(', '));
  }
  if (operation !== 'list' && !keyLengths.includes(Buffer.from(key, 'base64').length)) {
    // The key is a secret, so it is not repeated.
    throw wrongArgument('key', '(hidden)', 'base64 of 16, 24 or 32 bytes');
  }
  return operation as KeyOperation;
}
