import { expect, it } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import { ClosedPool } from './closed-pool.ts';
import { newPool } from './enrolment.ts';
import { ownProof, takeProof } from './proof.ts';
import { Roster } from './roster.ts';
import { makeSiteKey, type SiteKey } from './site-key.ts';
import { admission, consentText, signStatement } from './statement.ts';

const admit = (by: SiteKey, site: string, key: SiteKey) =>
  admission(by, { site, node: site, root: key.root, atMs: 1, consent: key.sign(consentText(site)) })
    .signed;
const expel = (by: SiteKey, { id: root }: SiteKey) =>
  signStatement<'expel'>(by, { kind: 'expel', atMs: 2, root, known: [], removesCopies: false })
    .signed;

/** Returns the founder of a pool with the sites `hub` and `lab`. */
function start() {
  const stored = newPool({ site: 'first', node: 'first' }, { isClosed: true, neighbours: [] }, 0);
  const pool = new ClosedPool(stored, systemClock);
  const [hub, lab] = [makeSiteKey(), makeSiteKey()];
  pool.learn({
    statements: [admit(stored.key, 'hub', hub), admit(stored.key, 'lab', lab)],
    keys: [],
  });
  return { stored, pool, hub, lab };
}

it('proves a name that was free only after an expulsion', () => {
  const { stored, pool, hub, lab } = start();
  const key = makeSiteKey();
  const roster = new Roster(pool.root, [
    ...pool.roster.texts,
    expel(hub, lab),
    admit(hub, 'lab', key),
  ]);
  takeProof(pool, ownProof(new ClosedPool({ ...stored, key, roster }, systemClock)));
  expect([key, lab].map(({ id }) => pool.roster.siteOf(id))).toEqual(['lab', undefined]);
});

it('takes nothing from an outsider or an expelled site, whatever admission they show', () => {
  const { stored, pool, hub, lab } = start();
  pool.expel('lab', false);
  const { digest } = pool;
  const outsider = makeSiteKey();
  takeProof(pool, [
    { ...admit(hub, 'x', outsider), signature: outsider.sign('anything') },
    admit(outsider, 'x', outsider),
    admit(lab, 'x', outsider),
    expel(lab, stored.key),
  ]);
  expect(pool.digest).toBe(digest);
});
