// The preview of an invitation, in the form of the wizard's other live checks.

import type { ProbeResult } from '../../../proto/probes/result.ts';
import { previewInvitation } from './join.ts';

/** Finds `site` or `replica`. An older inviter leaves out `site` and `validMs`. Rejects with `invite.…`. */
export async function probeInvitation(code: string): Promise<ProbeResult> {
  const { replica, replaces, ...detail } = await previewInvitation(code, Date.now());
  return {
    ok: true,
    found: replica ? 'replica' : 'site',
    detail: { ...detail, ...(replaces && { replaces }) },
  };
}
