// The members of a closed pool without files or network, for tests.

import { Roster } from '../mesh/trust/roster.ts';
import { makeSiteKey, type SiteKey } from '../mesh/trust/site-key.ts';
import { consentText, signStatement } from '../mesh/trust/statement.ts';
import type { SitePool } from './etcd-member/site-keys.ts';

/** Returns a pool that `one` of the site `west` has founded. All its members know the same. */
export function poolOfWest() {
  const founder = makeSiteKey();
  const roster = new Roster(founder.id);
  const admit = (site: string, node: string, key: SiteKey = makeSiteKey()): SitePool => {
    const about = { site, node, root: key.root.toString('base64'), atMs: 0 };
    const consent = key.sign(consentText(site));
    roster.merge([signStatement<'admit'>(founder, { kind: 'admit', ...about, consent }).signed]);
    return { site, root: key.id, roster, signer: key };
  };
  const expel = ({ root }: SitePool): void => {
    const words = { kind: 'expel', atMs: 0, root, removesCopies: false } as const;
    roster.merge([signStatement<'expel'>(founder, { ...words, known: [] }).signed]);
  };
  return { one: admit('west', 'one', founder), admit, expel };
}
