// Who belongs to the pool, and what is done about that.

import type { PoolAdmin } from '../../../daemon/mesh/pool-admin.ts';
import type { OpenInvitation, Pool } from '../../../proto/gen/syncer/control/v1/control.ts';
import { ownSiteName } from './sites.ts';
import type { Situation } from './situation.ts';

const code = '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-71VFG';

export function poolAdminOf(
  { sites, clock }: Situation,
  securityMode: 'open' | 'closed',
): PoolAdmin {
  const others = sites.map(({ name }) => name);
  const admitted = securityMode === 'closed' ? [ownSiteName, ...others] : [];
  let pool: Pool = {
    standing: securityMode,
    sites: admitted,
    waiting: [],
    expelledBy: '',
    expelled: [],
  };
  let made = 0;
  const maker = `${ownSiteName}-1`;
  const open = new Map<string, OpenInvitation>();
  return {
    view: () => pool,
    recovery: {
      create: () => ({ site: ownSiteName, workstation: false, secret: '', announcement: '' }),
      announce: () => undefined,
      takeOver: () => Promise.reject(new Error('there is no second daemon')),
      nextUses: () => [],
    },
    invitations: {
      openAt: async (node) => (node === maker ? [...open.values()] : []),
      async revokeAt(_node, id) {
        const found = open.get(id);
        open.delete(id);
        return found === undefined ? [] : [found];
      },
    },
    async invite({ uses = 1, limited = false }) {
      const [id, expiresMs] = [String(++made), clock.nowMs() + 86_400_000];
      open.set(id, { id, node: maker, expiresMs, uses, usedBy: [], limited, replica: false });
      return { code, id, expiresMs, addresses: ['10.0.0.10:30191'], restarts: false };
    },
    // There is no second daemon, so this one also plays the site that uses its last invitation.
    async join() {
      const use = { id: String(made), site: 'xian', node: 'xian-1', usedMs: clock.nowMs() };
      open.delete(use.id);
      pool = { ...pool, used: { invitations: [use] } };
      return { site: 'shanghai', sites: ['shanghai', 'beijing'] };
    },
    async expel({ site }) {
      pool = { ...pool, expelled: [...pool.expelled, site] };
      return { invited: [], told: 1, present: 2 };
    },
    signReplacement: ({ site }) => `replace ${site}`,
    async secure({ finish }) {
      const waiting = finish ? [] : [...others.map((name) => `${name}-1`), 'old-serf-agent'];
      pool = { ...pool, standing: finish ? 'closed' : 'closing', waiting };
      const invitations = others.map((site) => ({ site, node: `${site}-1`, code }));
      return { pool, invitations: finish ? [] : invitations, restarts: false };
    },
  };
}
