// Two members of a closed pool, without invitations.

import { ClosedPool } from '../../../daemon/mesh/trust/closed-pool.ts';
import { newPool } from '../../../daemon/mesh/trust/enrolment.ts';
import { Roster } from '../../../daemon/mesh/trust/roster.ts';
import { makeSiteKey } from '../../../daemon/mesh/trust/site-key.ts';
import { admission, consentText } from '../../../daemon/mesh/trust/statement.ts';
import { systemClock } from '../../../daemon/support/clock.ts';

/** Returns what the sites a and b know of a pool that has also admitted `others`. */
export function closedPair(others: readonly string[]) {
  const atMs = Date.now();
  const founder = newPool({ site: 'a', node: 'a' }, { isClosed: true, neighbours: [] }, atMs);
  const guest = makeSiteKey();
  const admissions = ['b', ...others].map((site) => {
    const key = site === 'b' ? guest : makeSiteKey();
    const consent = key.sign(consentText(site));
    return admission(founder.key, { site, node: site, root: key.root, atMs, consent }).signed;
  });
  const member = (site: string, key: typeof guest): ClosedPool => {
    const content = { ...founder.content, site };
    const roster = new Roster(content.founder, [...content.statements, ...admissions]);
    return new ClosedPool({ content, key, roster, file: undefined }, systemClock);
  };
  return { a: member('a', founder.key), b: member('b', guest) };
}
