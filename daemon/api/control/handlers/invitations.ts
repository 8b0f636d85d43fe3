// Requests that make, list and revoke invitations.

import { SyncerError, wrongArgument } from '../../../../proto/errors.ts';
import type {
  ControlServiceServer,
  OpenInvitation,
} from '../../../../proto/gen/syncer/control/v1/control.ts';
import { isManager } from '../../../model/person.ts';
import { because } from '../../../model/reason.ts';
import { gather } from '../gather.ts';
import type { ControlBackend } from '../ports.ts';
import type { Serve } from '../serve.ts';
import { audit, auditRestriction } from './audit.ts';

export function invitationHandlers(
  backend: Pick<
    ControlBackend,
    'identity' | 'poolAdmin' | 'audit' | 'clock' | 'replicas' | 'installers'
  >,
  serve: Serve,
) {
  const atAllSyncers = async (ask: (node: string) => Promise<OpenInvitation[]>) => {
    const { parts, missingReplicas } = await gather(backend, await ask(backend.identity.node), ask);
    return { invitations: [...parts.values()].flat(), missingReplicas };
  };

  const revoke = async (id: string): Promise<OpenInvitation> => {
    const { invitations, missingReplicas } = await atAllSyncers((node) =>
      backend.poolAdmin.invitations.revokeAt(node, id),
    );
    if (invitations[0] !== undefined) return invitations[0];
    if (missingReplicas.length === 0) throw new SyncerError('invite.not-found', { id });
    throw new SyncerError('invite.replica-away', { id, nodes: missingReplicas.join(', ') });
  };

  return {
    invite: serve.unary(async (request, _signal, by) => {
      const invitation = await backend.poolAdmin.invite(request, { isByManager: isManager(by) });
      const { uses = 1, limited = false } = request;
      const terms = { id: invitation.id ?? '', uses, limited: String(limited) };
      audit(
        backend,
        by,
        'invited',
        (uses > 1 || limited) && request.ownSite !== true
          ? because('invited-as', terms)
          : because('invited'),
      );
      return invitation;
    }),
    listInvitations: serve.unary(async () => {
      const all = await atAllSyncers((node) => backend.poolAdmin.invitations.openAt(node));
      for (const one of all.invitations) one.download = backend.installers.downloadOf(one.id);
      return all;
    }),
    revokeInvitation: serve.unary((request, _signal, by) => {
      const id = request.id.trim().toLowerCase();
      // A long text may be the code itself, which is a secret.
      if (id === '' || id.length > 20)
        throw wrongArgument('id', id === '' ? "''" : '(hidden)', '3fa94c1e (syncer invite --list)');
      return auditRestriction(
        backend,
        by,
        'configured',
        because('invitation-revoked', { id }),
        () => revoke(id),
      );
    }),
  } satisfies Partial<ControlServiceServer>;
}
