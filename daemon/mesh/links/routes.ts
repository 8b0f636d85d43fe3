// Which members can be reached over which link. Each member announces itself to its neighbours, and a relay also its best
// route to every other member. A route lists its relays, so nothing goes in a circle (path vector).

import type { Member, Relay, Routes } from '../../../proto/gen/syncer/link/v1/link.ts';
import { maxRelays, maxRoutesPerLink } from './limits.ts';

/** What routing needs of a link. */
export interface Neighbour {
  /** The member at its other end. */
  readonly peer: Relay;
  /** False while the link is suspended. */
  readonly isOpen: boolean;
  /** It is about to be closed, so its routes yield to all other open ones. */
  readonly isSpare?: boolean;
  announce(routes: Routes): void;
}

export interface Route<Link = Neighbour> {
  readonly member: Member;
  readonly link: Link;
  /** Between us and the member, the nearest first. */
  readonly relays: readonly Relay[];
}

export interface RouteTableOptions<Link> {
  /** The sites whose links are preferred. */
  readonly pinned: () => readonly string[];
  /** Called with the best route to each member that has changed; without `now` if none is left. */
  onChange(changes: readonly RouteChange<Link>[]): void;
}

export interface RouteChange<Link = Neighbour> {
  readonly before: Route<Link> | undefined;
  readonly now: Route<Link> | undefined;
}

export class RouteTable<Link extends Neighbour> {
  readonly #options: RouteTableOptions<Link>;
  /** For each link: the routes that it offers, and the ids of the members that we have announced on it. */
  readonly #links = new Map<Link, { offered: Map<string, Route<Link>>; told: Set<string> }>();
  readonly #best = new Map<string, Route<Link>>();
  #self: Member;

  constructor(self: Member, options: RouteTableOptions<Link>) {
    this.#self = self;
    this.#options = options;
  }

  get self(): Member {
    return this.#self;
  }

  set self(self: Member) {
    const hasSwitched = self.relays !== this.#self.relays;
    this.#self = self;
    const ids = [self.id, ...(hasSwitched ? this.#best.keys() : [])];
    for (const link of this.#links.keys()) this.#announce(link, ids);
  }

  /** The best route by the id of its member, the longest known member first. */
  get best(): ReadonlyMap<string, Route<Link>> {
    return this.#best;
  }

  /** Whether other open links lead to every member that this one leads to. */
  isRedundant(link: Link): boolean {
    const others = [...this.#links].filter(([other]) => other !== link && other.isOpen);
    const ids = [link.peer.id, ...(this.#links.get(link)?.offered.keys() ?? [])];
    return ids.every((id) => others.some(([, { offered }]) => offered.has(id)));
  }

  add(link: Link): void {
    this.#links.set(link, { offered: new Map(), told: new Set() });
    this.#announce(link, [this.#self.id, ...this.#best.keys()]);
  }

  remove(link: Link): void {
    const ids = [...(this.#links.get(link)?.offered.keys() ?? [])];
    this.#links.delete(link);
    this.#choose(ids);
  }

  /** Chooses again, because a link was suspended or resumed, or has become spare. */
  reconsider(link: Link): void {
    this.#choose([...(this.#links.get(link)?.offered.keys() ?? [])]);
  }

  receive(link: Link, { announced, withdrawn }: Routes): void {
    const offered = this.#links.get(link)?.offered;
    if (offered === undefined) return;
    const ids = new Set(withdrawn);
    for (const id of withdrawn) offered.delete(id);
    for (const { member, relays: further } of announced) {
      if (member === undefined) continue;
      ids.add(member.id);
      const isPeer = member.id === link.peer.id;
      const relays = isPeer ? [] : [link.peer, ...further];
      const isValid =
        (!isPeer || member.site === link.peer.site) &&
        relays.length <= maxRelays &&
        ![member, ...relays].some(({ id }) => id === this.#self.id);
      offered.delete(member.id);
      if (isValid && offered.size < maxRoutesPerLink) {
        offered.set(member.id, { member, link, relays });
      }
    }
    this.#choose([...ids]);
  }

  #choose(ids: readonly string[]): void {
    const changes = new Map<string, RouteChange<Link>>();
    for (const id of ids) {
      const before = this.#best.get(id);
      // Of equal routes, the present one stays: a change ends the tunnels on it.
      let now = before && this.#links.get(before.link)?.offered.get(id);
      for (const { offered } of this.#links.values()) {
        const other = offered.get(id);
        if (other && (now === undefined || this.#costOf(other) < this.#costOf(now))) now = other;
      }
      if (now === before) continue;
      if (now === undefined) this.#best.delete(id);
      else this.#best.set(id, now);
      changes.set(id, { before, now });
    }
    if (changes.size === 0) return;
    for (const link of this.#links.keys()) this.#announce(link, [...changes.keys()]);
    this.#options.onChange([...changes.values()]);
  }

  #costOf({ link, relays }: Route<Link>): number {
    const isWanted = relays.length === 0 || this.#options.pinned().includes(link.peer.site);
    const ofLink = link.isOpen ? (link.isSpare === true ? 50 : 0) : 100;
    return ofLink + (isWanted ? 0 : 10) + relays.length;
  }

  #announce(link: Link, ids: readonly string[]): void {
    const told = this.#links.get(link)?.told ?? new Set();
    const routes: Routes = { announced: [], withdrawn: [] };
    for (const id of ids) {
      const route = this.#offerFor(link, id);
      if (route === undefined) {
        if (told.delete(id)) routes.withdrawn.push(id);
        continue;
      }
      told.add(id);
      routes.announced.push({ member: route.member, relays: [...route.relays] });
    }
    if (routes.announced.length + routes.withdrawn.length > 0) link.announce(routes);
  }

  #offerFor({ peer }: Link, id: string): Pick<Route, 'member' | 'relays'> | undefined {
    if (id === this.#self.id) return { member: this.#self, relays: [] };
    const route = this.#self.relays && id !== peer.id ? this.#best.get(id) : undefined;
    return route?.relays.some((relay) => relay.id === peer.id) === false ? route : undefined;
  }
}
