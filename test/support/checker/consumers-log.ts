// Judges long runs: compares what consumers could read at each registry with what was running at the
// origin. It counts every second in which a running instance was missing elsewhere, or a dead one was still
// there, and whether a fault that the test caused explains it.

export interface InjectedFault {
  readonly what: string;
  /** Sites that may send or receive changes late, during the fault and for a while after it. */
  readonly sites: readonly string[];
  /** Registries that may lose their contents. */
  readonly forgets?: readonly string[];
}

/** A period in which a registry showed consumers something wrong. */
export interface Episode {
  /** `late`: not there yet; `vanished`: gone although it is running; `dead`: still there although it has ended. */
  readonly kind: 'late' | 'vanished' | 'dead';
  readonly origin: string;
  readonly reader: string;
  readonly address: string;
  readonly fromMs: number;
  toMs: number;
  /** The part of that time that a fault explains. */
  explainedMs: number;
}

interface WorstAge extends Pick<Episode, 'reader' | 'address'> {
  readonly ageMs: number;
}

export interface ConsumersLog {
  /** Records that an application at `origin` has registered with this address. */
  lives(origin: string, address: string): void;
  /** Records its end. After a crash, the instance counts as alive until its own registry drops it. */
  ends(address: string, how: 'left' | 'crashed'): void;
  /** Records the start of a fault. Returns a function that records its end. */
  fault(fault: InjectedFault): () => void;
  /**
   * Records what a consumer reads from a server of a site. Do not call it if the server does not answer. The reading took
   * `tookMs`, so it may lack changes of that time.
   */
  look(site: string, server: number, addresses: ReadonlySet<string>, tookMs?: number): void;
  /** Returns the addresses that crashed more than `agoMs` ago, and that their own site still lists. */
  lingering(agoMs: number): readonly string[];
  /** Returns the servers of a site that have not answered for `forMs`. Nothing is counted for them. */
  silent(site: string, servers: number, forMs: number): readonly string[];
  readonly episodes: readonly Episode[];
  /** The longest time that an instance was late or dead without a fault, by `registry | kind | origin`. */
  readonly worstAges: ReadonlyMap<string, WorstAge>;
  /** Observed instances × seconds. */
  readonly lookedSeconds: number;
}

export interface ConsumersLogOptions {
  nowMs(): number;
  /** How long a change may take: the goal between sites plus the registries' own delay. */
  readonly allowanceMs: number;
  /** How long the consequences of a fault may last after its end. */
  readonly recoveryMs: number;
}

/** A look at a site ends at most this long after the site has changed: the pause between two looks, and the reading. */
const lookLagMs = 2_000;

interface Life {
  readonly origin: string;
  state: 'alive' | 'crashed' | 'dead';
  sinceMs: number;
  /** Servers of other sites that have listed it since then. */
  readonly shownBy: Set<string>;
  /** Servers of other sites that did not list it at the last look. */
  readonly missedBy: Set<string>;
  /** Servers of its own site that list it. */
  readonly listedBy: Set<string>;
}

interface Made extends InjectedFault {
  endedMs: number | undefined;
}

/** Returns an empty log. */
export function createConsumersLog(options: ConsumersLogOptions): ConsumersLog {
  const { allowanceMs, recoveryMs } = options;
  const lives = new Map<string, Life>();
  const faults: Made[] = [];
  const open = new Map<string, Episode>();
  const episodes: Episode[] = [];
  /** The episodes of copies that had gone, and came back. */
  const hasReturned = new WeakSet<Episode>();
  const lastLookMs = new Map<string, number>();
  const worstAges = new Map<string, WorstAge>();
  let lookedSeconds = 0;

  const isExplained = (kind: Episode['kind'], site: string, origin: string): boolean =>
    faults.some(
      ({ endedMs, sites, forgets = [] }) =>
        (endedMs === undefined || options.nowMs() - endedMs < recoveryMs) &&
        (kind === 'vanished'
          ? forgets.includes(site)
          : sites.includes(site) || sites.includes(origin)),
    );

  const kindAt = (
    life: Life,
    reader: string,
    isShown: boolean,
    settled: boolean,
  ): Episode['kind'] | undefined => {
    if (life.state === 'alive' && life.listedBy.size > 0 && !isShown) {
      // Its own site may also have missed it for a moment between two looks.
      if (life.shownBy.has(reader)) return life.missedBy.has(reader) ? 'vanished' : undefined;
      return settled ? 'late' : undefined;
    }
    // Other sites may list it as long as its own site does.
    return life.state === 'dead' && life.listedBy.size === 0 && isShown && settled
      ? 'dead'
      : undefined;
  };

  /** Handles a look at its own site. An instance that is missing there is not expected at other sites. */
  const lookAtHome = (address: string, life: Life, reader: string, isShown: boolean): void => {
    const { listedBy } = life;
    const wasListed = listedBy.size > 0;
    if (isShown) listedBy.add(reader);
    else listedBy.delete(reader);
    // While one server answers, consumers get nothing from another one that does not.
    for (const other of listedBy) {
      if (options.nowMs() - (lastLookMs.get(other) ?? 0) > allowanceMs) listedBy.delete(other);
    }
    const isListed = listedBy.size > 0;
    if (life.state === 'crashed' && !isListed) life.state = 'dead';
    else if (isListed === wasListed) return;
    life.sinceMs = options.nowMs();
    if (life.state === 'alive' && !isListed) withdraw('vanished', address);
    if (life.state === 'dead' && isListed) withdraw('dead', address);
    life.shownBy.clear();
  };

  /**
   * A syncer may learn sooner than we do that a site has lost a running instance, or lists a dead one again, as Nacos
   * does under load. Then its copies were right.
   */
  const withdraw = (kind: Episode['kind'], address: string): void => {
    for (const key of [...lastLookMs.keys()].map((reader) => `${reader} ${address}`)) {
      const episode = open.get(key);
      if (episode?.kind !== kind || options.nowMs() - episode.fromMs > lookLagMs) continue;
      if (kind === 'dead' && !hasReturned.has(episode)) continue;
      open.delete(key);
      episodes.splice(episodes.indexOf(episode), 1);
    }
  };

  return {
    episodes,
    worstAges,
    get lookedSeconds() {
      return lookedSeconds;
    },
    lives(origin, address) {
      lives.set(address, {
        origin,
        state: 'alive',
        sinceMs: options.nowMs(),
        shownBy: new Set(),
        missedBy: new Set(),
        listedBy: new Set(),
      });
    },
    ends(address, how) {
      const life = lives.get(address);
      if (life === undefined) return;
      life.state = how === 'left' ? 'dead' : 'crashed';
      life.sinceMs = options.nowMs();
    },
    lingering: (agoMs) =>
      [...lives]
        .filter(([, life]) => life.state === 'crashed' && options.nowMs() - life.sinceMs > agoMs)
        .map(([address]) => address),
    silent: (site, servers, forMs) =>
      Array.from({ length: servers }, (_, server) => `${site}/${server}`).filter(
        (reader) => options.nowMs() - (lastLookMs.get(reader) ?? -Infinity) > forMs,
      ),
    fault(fault) {
      const made: Made = { ...fault, endedMs: undefined };
      faults.push(made);
      return () => (made.endedMs = options.nowMs());
    },
    look(site, server, addresses, tookMs = 0) {
      const reader = `${site}/${server}`;
      const nowMs = options.nowMs();
      const sinceMs = nowMs - (lastLookMs.get(reader) ?? nowMs);
      lastLookMs.set(reader, nowMs);
      for (const [address, life] of lives) {
        const isShown = addresses.has(address);
        if (life.origin === site) {
          lookAtHome(address, life, reader, isShown);
          continue;
        }
        lookedSeconds += sinceMs / 1_000;
        // Most instances of a long run were already dead and gone at the last look.
        const wasDead = life.state === 'dead' && life.sinceMs < nowMs - sinceMs;
        if (wasDead && !isShown && life.missedBy.has(reader)) continue;
        const key = `${reader} ${address}`;
        const ageMs = nowMs - tookMs - life.sinceMs;
        const settled = ageMs > allowanceMs;
        const kind = kindAt(life, reader, isShown, settled);
        const wrong = kindAt(life, reader, isShown, true);
        const isBack = wrong === 'dead' && life.missedBy.has(reader);
        // The age of a copy that came back is that of its episode.
        const hasAge = wrong !== undefined && wrong !== 'vanished' && !isBack;
        if (hasAge && !hasReturned.has(open.get(key)!) && !isExplained(wrong, site, life.origin)) {
          const row = `${site} | ${wrong} | ${life.origin}`;
          if (ageMs > (worstAges.get(row)?.ageMs ?? 0))
            worstAges.set(row, { ageMs, reader, address });
        }
        if (isShown) life.missedBy.delete(reader);
        else life.missedBy.add(reader);
        // Before that, this may be a copy from before the restart, which is still being removed.
        if (isShown && settled && life.state === 'alive') life.shownBy.add(reader);
        let episode = open.get(key);
        if (episode !== undefined && episode.kind !== kind) {
          if (isExplained(episode.kind, site, life.origin)) {
            episode.explainedMs += nowMs - episode.toMs;
          }
          episode.toMs = nowMs;
          open.delete(key);
          episode = undefined;
        }
        if (kind === undefined) continue;
        if (episode === undefined) {
          const { origin } = life;
          episode = { kind, origin, reader, address, fromMs: nowMs, toMs: nowMs, explainedMs: 0 };
          open.set(key, episode);
          episodes.push(episode);
          if (isBack) hasReturned.add(episode);
        }
        if (isExplained(kind, site, life.origin)) episode.explainedMs += nowMs - episode.toMs;
        episode.toMs = nowMs;
      }
    },
  };
}

/** Returns the seconds that no fault explains. */
export function unexplainedSeconds({ fromMs, toMs, explainedMs }: Episode): number {
  return (toMs - fromMs - explainedMs) / 1_000;
}

/** Returns the lines of the table: per site and kind, seconds with a cause and without one. */
export function tableOf({ episodes, lookedSeconds }: ConsumersLog): readonly string[] {
  const rows = new Map<string, { explained: number; unexplained: number; longest: number }>();
  for (const episode of episodes) {
    const key = `${episode.reader.split('/')[0] ?? ''} | ${episode.kind}`;
    const row = rows.get(key) ?? { explained: 0, unexplained: 0, longest: 0 };
    const unexplained = unexplainedSeconds(episode);
    row.unexplained += unexplained;
    row.longest = Math.max(row.longest, unexplained);
    row.explained += episode.explainedMs / 1_000;
    rows.set(key, row);
  }
  return [
    `${Math.round(lookedSeconds)} instances × seconds were looked at.`,
    '| registry | kind | s with a cause | s without one | longest without one |',
    '| --- | --- | --- | --- | --- |',
    ...[...rows]
      .sort(([a], [b]) => a.localeCompare(b))
      .map(
        ([key, { explained, unexplained, longest }]) =>
          `| ${key} | ${explained.toFixed(0)} | ${unexplained.toFixed(0)} | ${longest.toFixed(1)} |`,
      ),
  ];
}
