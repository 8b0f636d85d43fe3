// One more proof that a copy may go if its instance is missing at the origin: its endpoints refuse connections.
//
// A refusal alone proves nothing. A firewall may refuse, too, and if both sites use the same private addresses, a
// different machine answers. So a refusal only counts while a neighbour answers: another copy from the same cluster
// that its origin still exports, on the same host, or in the same subnet on the same port. Then the route works, and
// it is the host that refuses, because nothing listens there. Silence proves nothing.
//
// We only try addresses of existing copies, and only while too many of them are missing: a few at a time, and each one
// rarely. Host names are not resolved, because they may mean another machine here.

import { isIPv6 } from 'node:net';
import type { Clock, Timer } from '../../support/clock.ts';
import { endpointKeys } from '../rules/copy.ts';
import type { LocalCopy, LocalView } from '../local/local-view.ts';
import { probeTargetOf, type ProbeTarget } from '../rules/address-scope.ts';

export type Answer = 'open' | 'refused' | 'silent';

/** Opens a connection, and closes it at once. */
export type Connect = (address: {
  readonly host: string;
  readonly port: number;
}) => Promise<Answer>;

/** Copies tried at a time. A higher value confirms a large loss sooner, and looks more like a scan. */
const atMost = 64;
/** Pause before the next ones are tried. */
const pauseMs = 10_000;
/** How long an answer is valid. */
const holdsMs = 60_000;
/** How many neighbours are tried per refusal. */
const neighboursTried = 3;

export class RefusedEndpoints {
  readonly #view: Pick<LocalView, 'keysWithCopiesOf' | 'byKey'>;
  readonly #clock: Clock;
  readonly #knock: Connect | undefined;
  readonly #again: () => void;
  readonly #probeTargetOf: (cluster: string, endpoint: string) => ProbeTarget | undefined;
  /** By copy id: an endpoint that refused, and when. */
  readonly #refused = new Map<string, { readonly endpoint: string; readonly atMs: number }>();
  /** By copy id: when it was last tried. */
  readonly #asked = new Map<string, number>();
  #running = false;
  #timer: Timer | undefined;
  #stopped = false;

  /**
   * Without `knock` nothing is tried. `again` is called when an endpoint has refused, and when the next ones may be
   * tried. `place` returns the address of an endpoint, if it may be tried.
   */
  constructor(
    view: Pick<LocalView, 'keysWithCopiesOf' | 'byKey'>,
    clock: Clock,
    knock: Connect | undefined,
    again: () => void,
    place: (cluster: string, endpoint: string) => ProbeTarget | undefined = (_, each) =>
      probeTargetOf(each),
  ) {
    this.#probeTargetOf = place;
    this.#view = view;
    this.#clock = clock;
    this.#knock = knock;
    this.#again = again;
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  /** Returns the endpoint of a copy at which provably nothing listens; `undefined` if there is no such proof. */
  refusalOf({ instance }: LocalCopy): string | undefined {
    const known = this.#refused.get(instance.instanceId);
    if (known === undefined || this.#clock.monotonicMs() - known.atMs > holdsMs) return undefined;
    return known.endpoint;
  }

  /** Tries some of the missing copies of a cluster. */
  ask(cluster: string, missing: readonly LocalCopy[]): void {
    if (this.#knock === undefined || this.#running || this.#stopped) return;
    const nowMs = this.#clock.monotonicMs();
    for (const [id, atMs] of this.#asked) if (nowMs - atMs > holdsMs) this.#asked.delete(id);
    const open = missing.filter((copy) => !this.#asked.has(idOf(copy)));
    const next = open.slice(0, atMost);
    for (const { instance } of next) this.#asked.set(instance.instanceId, nowMs);
    this.#timer?.cancel();
    this.#timer = this.#clock.after(open.length > atMost ? pauseMs : holdsMs, this.#again);
    if (next.length === 0) return;
    this.#running = true;
    const neighbours = this.#neighbours(cluster, new Set(missing.map(idOf)));
    const knock = onceEach(this.#knock);
    void Promise.all(next.map((copy) => this.#look(copy, neighbours, knock))).then((found) => {
      this.#running = false;
      if (!this.#stopped && found.includes(true)) this.#again();
    });
  }

  /** Notes the copy if all of its endpoints refuse while a neighbour of each answers. */
  async #look(
    copy: LocalCopy,
    neighbours: ReadonlyMap<string, readonly ProbeTarget[]>,
    knock: Connect,
  ): Promise<boolean> {
    const { originCluster } = copy.stamp;
    const places = endpointKeys(copy.instance).map((each) =>
      this.#probeTargetOf(originCluster, each),
    );
    const [first] = places;
    if (first === undefined) return false;
    for (const place of places) {
      if (place === undefined || (await knock(place)) !== 'refused') return false;
      const near = nearOf(place).flatMap((key) => neighbours.get(key) ?? []);
      if (!(await doesOneAnswer(near, knock))) return false;
    }
    const atMs = this.#clock.monotonicMs();
    this.#refused.set(copy.instance.instanceId, { endpoint: first.text, atMs });
    for (const [id, known] of this.#refused) {
      if (atMs - known.atMs > holdsMs) this.#refused.delete(id);
    }
    return true;
  }

  /** Returns the addresses of copies that their cluster still exports, by the keys of `nearOf`. */
  #neighbours(
    cluster: string,
    missing: ReadonlySet<string>,
  ): ReadonlyMap<string, readonly ProbeTarget[]> {
    const near = new Map<string, ProbeTarget[]>();
    for (const keyText of this.#view.keysWithCopiesOf(cluster)) {
      for (const copy of this.#view.byKey(keyText)?.copies.values() ?? []) {
        if (copy.stamp.originCluster !== cluster || missing.has(idOf(copy))) continue;
        const places = endpointKeys(copy.instance).flatMap(
          (each) => this.#probeTargetOf(cluster, each) ?? [],
        );
        for (const place of places) {
          for (const key of nearOf(place)) {
            const places = near.get(key) ?? [];
            if (places.length < neighboursTried) near.set(key, [...places, place]);
          }
        }
      }
    }
    return near;
  }
}

async function doesOneAnswer(places: readonly ProbeTarget[], knock: Connect): Promise<boolean> {
  for (const place of places.slice(0, neighboursTried)) {
    if ((await knock(place)) === 'open') return true;
  }
  return false;
}

/** Tries each address once, because many copies have the same neighbour, and it could not take all connections. */
function onceEach(knock: Connect): Connect {
  const answers = new Map<string, Promise<Answer>>();
  return ({ host, port }) => {
    const key = `${host} ${port}`;
    const answer = answers.get(key) ?? knock({ host, port });
    answers.set(key, answer);
    return answer;
  };
}

/** Returns what a place shares with its neighbours: the host, or the subnet and the port. */
function nearOf({ host, port }: ProbeTarget): readonly string[] {
  const subnet = isIPv6(host)
    ? host.toLowerCase().split(':').slice(0, 4).join(':')
    : host.slice(0, host.lastIndexOf('.'));
  return [host, `${subnet}|${port}`];
}

function idOf({ instance }: LocalCopy): string {
  return instance.instanceId;
}
