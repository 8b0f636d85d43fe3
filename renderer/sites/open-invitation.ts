import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { writeInvitation } from '../wizard/invitation.ts';

/** Returns the invitation to an open pool, which needs no code, only an address. Empty for any other pool. */
export function openInvitation(state: State | undefined): string {
  const members = state?.members?.members ?? [];
  const self = members.find((member) => member.self);
  return state?.pool?.standing === 'open' && members.length > 1 && self !== undefined
    ? writeInvitation([`${self.address}:${self.port}`])
    : '';
}
