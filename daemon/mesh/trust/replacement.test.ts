import { expect, it } from 'vitest';
import { expulsions } from './dismissal.ts';
import { newPool } from './enrolment.ts';
import { signReplacement, withReplacedKeys } from './replacement.ts';
import { makeSiteKey, type SiteKey } from './site-key.ts';
import { admission, consentText } from './statement.ts';

function createPool() {
  const start = { isClosed: true, neighbours: [] };
  const { key: hub, roster } = newPool({ site: 'hub', node: 'hub' }, start, 1);
  const admit = (by: SiteKey, site: string, replacement?: string): SiteKey => {
    const key = makeSiteKey();
    const former = roster.rootIds.filter((root) => roster.siteOf(root) === site);
    const about = { site, node: key.id, root: key.root, consent: key.sign(consentText(site)) };
    const statements = [
      ...expulsions(by, roster, former, { atMs: 2, removesCopies: false }),
      admission(by, { ...about, atMs: 2, replacement }),
    ];
    roster.merge(statements.map(({ signed }) => signed));
    return key;
  };
  const [ops, other, lab] = [admit(hub, 'ops'), admit(hub, 'other'), admit(hub, 'lab')];
  const orderBy = (key: SiteKey, site = 'lab') =>
    signReplacement(key, roster, { site, inviter: 'hub' });
  const replacedKey = () =>
    withReplacedKeys(roster, (root) => root === ops.id).get('lab')?.replacedKey;
  return { hub, ops, other, lab, admit, orderBy, replacedKey };
}

it('knows the key that a manager has ordered to be replaced', () => {
  const { hub, ops, lab, admit, orderBy, replacedKey } = createPool();
  admit(hub, 'lab', orderBy(ops));
  expect(replacedKey()).toBe(lab.id);
});

it.each<[string, (pool: ReturnType<typeof createPool>) => unknown]>([
  ['nobody has ordered it', ({ admit, hub }) => admit(hub, 'lab')],
  ['the order is by no manager', ({ admit, hub, orderBy }) => admit(hub, 'lab', orderBy(hub))],
  [
    'another inviter uses it',
    ({ admit, other, ops, orderBy }) => admit(other, 'lab', orderBy(ops)),
  ],
  [
    'it names another site',
    ({ admit, hub, ops, orderBy }) => admit(hub, 'lab', orderBy(ops, 'other')),
  ],
  [
    'its signer is not the one that it names',
    ({ admit, hub, ops, orderBy }) => admit(hub, 'lab', orderBy(hub).replace(hub.id, ops.id)),
  ],
])('knows none if %s', (_name, replace) => {
  const pool = createPool();
  replace(pool);
  expect(pool.replacedKey()).toBeUndefined();
});
