// A member that refuses to relay announces no routes. So it tells the members that have dialled it where relays are:
// one that dials out would otherwise never hear of a relay that has joined after it.

import { isDeepStrictEqual } from 'node:util';
import type { Endpoint } from '../transport/types.ts';
import type { MemberLink, Network } from './network.ts';

/** One relay that answers is enough, because it announces all the others. */
const maxIntroduced = 16;

/** Returns a function that lists the relays that were introduced to us. `onChange` is called when that list changes. */
export function introduceRelays(network: Network, onChange: () => void): () => readonly Endpoint[] {
  const sent = new WeakMap<MemberLink, readonly Endpoint[]>();
  const received = new WeakMap<MemberLink, readonly Endpoint[]>();
  const introduce = (): void => {
    if (network.self.relays) return;
    const relays = [...network.routes.best.values()].flatMap(({ member }) =>
      member.relays ? { site: member.site, address: member.rpc } : [],
    );
    for (const to of network.links) {
      // A replica may not know yet that its hub has another address.
      const isTold = to.direction === 'in' || to.peer.site === network.self.site;
      if (!isTold || isDeepStrictEqual(sent.get(to) ?? [], relays)) continue;
      sent.set(to, relays);
      to.link.send({ $case: 'introductions', introductions: { relays } });
    }
  };
  network.onRoutes(introduce);
  network.onLink(introduce);
  network.onMessage((from, content) => {
    if (content.$case !== 'introductions') return;
    received.set(from, content.introductions.relays.slice(0, maxIntroduced));
    onChange();
  });
  return () => network.links.flatMap((link) => received.get(link) ?? []);
}
