// Holds back what other sites may tell the same receiver, until they have been asked. Whoever gets no answer sends.

import type { Clock } from '../../support/clock.ts';
import type { Alert, Notification } from './alerts.ts';
import { matterOf, ownMatterOf } from './matters.ts';
import { hasChanges, type Outbox } from './outbox.ts';
import type { Stance, Stances } from './site-queries.ts';

type Change = 'begun' | 'over';

export interface SharedReceiverOptions {
  readonly cluster: string;
  readonly node: string;
  readonly outbox: Pick<Outbox, 'waiting' | 'isFailing'>;
  /** See `SiteQueries.ask`. */
  readonly ask: (matters: readonly string[]) => Promise<ReadonlyMap<string, Stances>>;
  /** What people know about, and still lasts. */
  readonly standing: () => readonly Alert[];
  /** Takes what this site has to send. It may have no changes. */
  readonly release: (notification: Notification) => void;
  readonly clock: Clock;
}

interface Held {
  readonly change: Change;
  readonly alerts: readonly Alert[];
  readonly sinceMs: number;
  /** Whether the last answers have given the turn to another site. */
  defers: boolean;
}

interface Told {
  readonly change: Change;
  readonly atMs: number;
  /** Whether this site has sent it. */
  readonly isOwn: boolean;
}

/** Of the sites that want to send, the highest rank does, and among equals the first node. */
const rank = { usual: 0, hasToldBeginning: 1, isAffected: 2, isSending: 3 } as const;
/** After this time, a site no longer waits for another one that wants to send. */
const patienceMs = 120_000;
/** Sites date the beginning of one incident this far apart. What was told before that was another one. */
const skewMs = 60_000;
/** The latest that a site can notice the end of a problem after another one, with the longest gap between messages. */
const overLastsMs = 20 * 60_000;
const longestPauseMs = 30_000;

export class SharedReceiver {
  readonly #options: SharedReceiverOptions;
  readonly #held = new Map<string, Held>();
  readonly #told = new Map<string, Told>();
  /** The changes that need no answer. They wait for the first one, to go out in the same message. */
  #own: Record<Change, Alert[]> = { begun: [], over: [] };
  #isAsking = false;
  #nextMs = -Infinity;

  constructor(options: SharedReceiverOptions) {
    this.#options = options;
  }

  /** All that is held back, as one message. */
  get waiting(): Notification {
    const { begun, over, standing } = this.#message(this.#own, [...this.#held.values()]);
    return { begun, over, standing };
  }

  add(notification: Notification): void {
    const { cluster, clock, release } = this.#options;
    const about = (alerts: readonly Alert[], matter: string | undefined) =>
      alerts.filter((alert) => matterOf(alert, cluster) === matter);
    const matters = new Set(
      [...notification.begun, ...notification.over].map((alert) => matterOf(alert, cluster)),
    );
    if (!this.#isAsking && [...matters].every((matter) => matter === undefined)) {
      release(notification);
      return;
    }
    for (const matter of matters) {
      const [begun, over] = [about(notification.begun, matter), about(notification.over, matter)];
      const lasting = about(notification.standing, matter).length;
      const goesOn = lasting > 0 && (over.length > 0 || lasting > begun.length);
      const held = matter === undefined ? undefined : this.#held.get(matter);
      if (matter !== undefined && !goesOn && held?.change !== 'begun') {
        const change = begun.length > 0 ? 'begun' : 'over';
        this.#held.set(matter, {
          change,
          alerts: [...begun, ...over],
          sinceMs: clock.monotonicMs(),
          defers: false,
        });
      } else if (matter !== undefined && held !== undefined && goesOn) {
        this.#held.set(matter, { ...held, alerts: about(notification.standing, matter) });
      } else if (matter !== undefined && held !== undefined) {
        // It has ended before any site has reported it.
        this.#held.delete(matter);
        release(this.#message({ begun: [], over: [] }, [held]));
        this.#own.over.push(...over);
      } else if (this.#told.get(matter ?? '')?.isOwn !== false || this.#isAffected(begun)) {
        // How a problem develops is told by the site that has told its beginning.
        this.#own.begun.push(...begun);
        this.#own.over.push(...over);
      }
    }
    this.#nextMs = -Infinity;
    this.review();
  }

  /** Asks the other sites, if that is due. */
  review(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [matter, { change, atMs }] of this.#told) {
      if (change === 'over' && nowMs - atMs > overLastsMs) this.#told.delete(matter);
    }
    if (this.#isAsking || nowMs < this.#nextMs || !hasChanges(this.waiting)) return;
    this.#isAsking = true;
    void this.#decide(new Map(this.#held));
  }

  /** Returns our answer to other sites. `conditions` include those that have not lasted long enough for a message. */
  stances(conditions: readonly Alert[]): Stances {
    const { cluster, outbox, standing, clock } = this.#options;
    const stances = new Map<string, Stance>();
    const note = (matter: string | undefined, more: Stance): void => {
      if (matter !== undefined) stances.set(matter, { ...stances.get(matter), ...more });
    };
    for (const [matter, { change, atMs }] of this.#told)
      note(matter, { told: [change, Math.round(clock.monotonicMs() - atMs)] });
    for (const alert of standing()) note(matterOf(alert, cluster), { lasts: true });
    for (const matter of conditions.map((alert) => ownMatterOf(alert, cluster))) {
      if (stances.get(matter ?? '')?.lasts !== true)
        note(matter, { wants: ['begun', rank.isAffected] });
    }
    for (const [matter, held] of this.#held)
      note(matter, { wants: [held.change, this.#rankOf(matter, held)], defers: held.defers });
    for (const change of ['begun', 'over'] as const) {
      for (const alert of outbox.waiting.flatMap((message) => message[change])) {
        const matter = matterOf(alert, cluster);
        // The receiver has not got it. If we cannot reach it, another site may.
        if (matter !== undefined)
          stances.set(matter, outbox.isFailing ? {} : { wants: [change, rank.isSending] });
      }
    }
    return stances;
  }

  async #decide(asked: ReadonlyMap<string, Held>): Promise<void> {
    const { ask, release, clock } = this.#options;
    const askedMs = clock.monotonicMs();
    const answers = await ask([...asked.keys()]);
    const nowMs = clock.monotonicMs();
    const won: Held[] = [];
    for (const [matter, held] of asked) {
      if (this.#held.get(matter) !== held) continue;
      const others = Array.from(answers, ([node, all]) => ({ node, ...all.get(matter) }));
      const toldMs = this.#toldByOthers(matter, held, others, askedMs);
      if (toldMs === undefined && !this.#takesTurn(matter, held, others, askedMs)) continue;
      this.#held.delete(matter);
      this.#told.set(matter, {
        change: held.change,
        atMs: toldMs ?? nowMs,
        isOwn: toldMs === undefined,
      });
      if (toldMs === undefined) won.push(held);
    }
    const message = this.#message(this.#own, won);
    this.#own = { begun: [], over: [] };
    this.#isAsking = false;
    const heldMs = Math.min(...Array.from(this.#held.values(), ({ sinceMs }) => nowMs - sinceMs));
    this.#nextMs = nowMs + Math.min(longestPauseMs, heldMs / 2);
    release(message);
  }

  /** Returns when the receiver was told of this change, if that is the last that it has heard of the matter. */
  #toldByOthers(
    matter: string,
    held: Held,
    others: readonly Stance[],
    askedMs: number,
  ): number | undefined {
    const { clock } = this.#options;
    const all = others.flatMap(({ told }) =>
      told ? { change: told[0], atMs: askedMs - told[1] } : [],
    );
    const [last] = all.toSorted((one, other) => other.atMs - one.atMs);
    const own = this.#told.get(matter);
    if (
      last?.change !== held.change ||
      (own?.change !== held.change && last.atMs < (own?.atMs ?? -Infinity))
    )
      return undefined;
    if (held.change === 'over') return last.atMs;
    const lastedMs = Math.max(
      ...held.alerts.map(({ sinceMs }) =>
        sinceMs === undefined ? overLastsMs : clock.nowMs() - sinceMs,
      ),
    );
    return last.atMs >= askedMs - lastedMs - skewMs ? last.atMs : undefined;
  }

  /**
   * Returns whether it is our turn. A site that has asked a moment before us may not have seen us, whatever its rank. So
   * we wait until it has sent or defers, and after deferring we ask once more.
   */
  #takesTurn(
    matter: string,
    held: Held,
    others: readonly (Stance & { readonly node: string })[],
    askedMs: number,
  ): boolean {
    const ownRank = this.#rankOf(matter, held);
    const begunMs = this.#told.get(matter)?.atMs ?? -Infinity;
    const isPatient = held.change === 'over' || askedMs - held.sinceMs < patienceMs;
    const rivals = others.flatMap(({ node, wants, defers }) =>
      wants?.[0] === held.change && (isPatient || wants[1] === rank.isSending)
        ? {
            defers,
            isBefore: wants[1] === ownRank ? node < this.#options.node : wants[1] > ownRank,
          }
        : [],
    );
    // The all-clear waits for every site that has the same incident.
    const lastsElsewhere = others.some(
      ({ told, lasts }) => lasts && told?.[0] === 'begun' && askedMs - told[1] >= begunMs - skewMs,
    );
    const hasDeferred = held.defers;
    held.defers =
      rivals.some(({ isBefore }) => isBefore) || (held.change === 'over' && lastsElsewhere);
    return !hasDeferred && !held.defers && rivals.every(({ defers }) => defers);
  }

  #rankOf(matter: string, { change, alerts }: Held): number {
    if (change === 'over')
      return this.#told.get(matter)?.isOwn === true ? rank.hasToldBeginning : rank.usual;
    return this.#isAffected(alerts) ? rank.isAffected : rank.usual;
  }

  #isAffected(alerts: readonly Alert[]): boolean {
    return alerts.some((alert) => ownMatterOf(alert, this.#options.cluster) !== undefined);
  }

  #message(own: Record<Change, readonly Alert[]>, held: readonly Held[]): Notification {
    const { standing, clock } = this.#options;
    const all = (change: Change) => [
      ...own[change],
      ...held.flatMap((one) => (one.change === change ? one.alerts : [])),
    ];
    return { begun: all('begun'), over: all('over'), standing: standing(), atMs: clock.nowMs() };
  }
}
