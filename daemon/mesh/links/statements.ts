// Floods admissions, expulsions and gossip keys over the links, so that members that nobody can dial learn them at once.

import type { Knowledge as PoolState } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import type { MemberLink, Network } from './network.ts';

/** Also closes the links of expelled members. Returns a function to stop. */
export function shareStatements(network: Network, pool: ClosedPool): () => void {
  const greeted = new WeakSet<MemberLink>();
  const isMember = ({ peer, root }: MemberLink): boolean => pool.roster.siteOf(root) === peer.site;
  /** An expelled member must not get the new key, even if it was expelled during its handshake. */
  const send = (to: MemberLink, state: PoolState): void => {
    if (isMember(to)) to.link.send({ $case: 'knowledge', knowledge: state });
    else to.link.close(`'${to.peer.site}' was expelled from the pool`);
  };

  network.onLink((link) => {
    if (!link.isOpen || greeted.has(link)) return;
    greeted.add(link);
    send(link, { statements: [], keys: [], digest: pool.digest });
  });
  network.onMessage((from, content) => {
    if (content.$case !== 'knowledge' || !isMember(from)) return;
    const { knowledge } = content;
    pool.learn(knowledge);
    if (knowledge.digest === '') return;
    const isQuestion = knowledge.keys.length === 0;
    if (isQuestion && knowledge.digest !== pool.digest) send(from, pool.sharedState);
    else pool.inviter.caughtUp();
  });
  return pool.onChange(({ added }) => {
    const news = {
      statements: added.map(({ signed }) => signed),
      keys: [...pool.keys],
      digest: '',
    };
    for (const link of network.links) send(link, news);
  });
}
