// Who belongs to the pool of the fake daemon, and what is done about that.

import type { Pool } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonHandlers } from '../../../proto/ipc/contract.ts';
import type { Scenario } from './scenario.ts';
import { sitesOf } from './sites.ts';

const code = '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-71VFG';

interface FakePool {
  readonly view: () => Pool;
  readonly handlers: Pick<DaemonHandlers, 'invite' | 'joinPool' | 'expel' | 'secure' | 'keys'>;
}

export function createFakePool(scenario: Scenario, standing: 'open' | 'closed'): FakePool {
  let pool: Pool = { standing, sites: [], waiting: [], expelledBy: '', expelled: [] };
  let made = 0;
  const handlers: FakePool['handlers'] = {
    invite: async () => ({
      code,
      id: String(++made),
      expiresMs: Date.now() + 86_400_000,
      addresses: ['10.0.0.10:30191'],
      restarts: false,
    }),
    // There is no second daemon, so this one also plays the site that uses its last invitation.
    async joinPool() {
      const use = { id: String(made), site: 'xian', node: 'xian-1', usedMs: Date.now() };
      pool = { ...pool, used: { invitations: [use] } };
      return { site: 'shanghai', sites: ['shanghai', 'beijing'] };
    },
    async expel({ site }) {
      pool = { ...pool, expelled: [...pool.expelled, site] };
      return { invited: [], told: 1, present: 2 };
    },
    async secure({ finish }) {
      const others = sitesOf(scenario).map(({ name }) => name);
      const waiting = finish ? [] : [...others.map((name) => `${name}-1`), 'old-serf-agent'];
      pool = { ...pool, standing: finish ? 'closed' : 'closing', waiting };
      const invitations = others.map((site) => ({ site, node: `${site}-1`, code }));
      return { pool, invitations: finish ? [] : invitations, restarts: false };
    },
    keys: async () => ({
      asked: 3,
      answered: 3,
      errors: {},
      keys: { '5d41402a': 3 },
      primaryKeys: { '5d41402a': 3 },
    }),
  };
  return { view: () => pool, handlers };
}
