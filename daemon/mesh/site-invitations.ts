// Lists and revokes the invitations of any syncer of this site. Each keeps its own, because a code names its key.

import {
  ListInvitationsResponse,
  type OpenInvitation,
} from '../../proto/gen/syncer/control/v1/control.ts';
import type { ReplicaQueries } from './replica-queries.ts';
import type { ClosedPool } from './trust/closed-pool.ts';

/** Both reject if another syncer gives no answer. */
export interface SiteInvitations {
  openAt(node: string): Promise<OpenInvitation[]>;
  /** Returns the invitations with this id. Rejects unless their end is on disk. */
  revokeAt(node: string, id: string): Promise<OpenInvitation[]>;
}

export function serveInvitations(
  pool: () => ClosedPool | undefined,
  ownNode: string,
  queries: ReplicaQueries,
): SiteInvitations {
  const atAnyNode = (name: string, run: (id: string) => OpenInvitation[]) => {
    queries.answer(name, ({ payload }) => {
      const invitations = run(Buffer.from(payload).toString());
      return ListInvitationsResponse.encode({ invitations, missingReplicas: [] }).finish();
    });
    return async (node: string, id = ''): Promise<OpenInvitation[]> => {
      if (node === ownNode || pool() === undefined) return run(id);
      const { responses } = await queries.query(name, Buffer.from(id), { filterNodes: [node] });
      if (responses[0] === undefined) throw new Error(`${node} does not answer`);
      return ListInvitationsResponse.decode(responses[0].payload).invitations;
    };
  };
  return {
    openAt: atAnyNode('syncer-invitations', () => pool()?.inviter.openInvitations(ownNode) ?? []),
    revokeAt: atAnyNode('syncer-revoke-invitation', (id) => {
      const revoked = pool()?.inviter.revoke(id, ownNode) ?? [];
      if (revoked.length > 0) pool()?.confirm();
      return revoked;
    }),
  };
}
