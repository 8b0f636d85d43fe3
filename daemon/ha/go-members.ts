// Keeps the replicas from leading beside the Go syncers that they replace, which write without asking our etcd. And it
// lets the replica with the newest mapping lead first: the Go syncer that was stopped first knows nothing of the copies
// that the others registered afterwards, so its successor would export them as native instances.

import type { GossipPool } from '../mesh/gossip/pool.ts';
import type { ReplicaQueries } from '../mesh/replica-queries.ts';
import { readTags } from '../mesh/directory/tags.ts';
import type { Clock, Timer } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';

const query = 'syncer-go-revision';
const queryTimeoutMs = 1_500;
/** How long a replica with a newer mapping is given to lead. It may be unable to. */
const precedenceMs = 20_000;

export interface GoMembersOptions {
  readonly cluster: string;
  /** Of the mapping that the Go syncer left on this machine. `undefined` if none was replaced here. */
  readonly goRevision?: number | undefined;
  readonly pool: Pick<GossipPool, 'node' | 'members' | 'onEvent'>;
  readonly queries: ReplicaQueries;
  /** Whether a replica has led this site before, so that the copies have our stamp. */
  readonly hasBeenLed: () => boolean;
  /** Called when `running` or `mayLead` may have changed. */
  readonly changed: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class GoMembers {
  readonly #options: GoMembersOptions;
  #running: readonly string[] = [];
  /** Whether it is this replica's turn, as far as the mappings are concerned. */
  #turn: 'unknown' | 'waiting' | 'come' = 'unknown';
  #timer: Timer | undefined;

  /** Follows the pool until `signal` aborts. */
  constructor(options: GoMembersOptions, signal: AbortSignal) {
    this.#options = options;
    const { pool, queries, cluster, goRevision } = options;
    if (goRevision !== undefined) queries.answer(query, () => Buffer.from(String(goRevision)));
    const stopListening = pool.onEvent((event) => {
      if ('member' in event && readTags(event.member)?.cluster === cluster) this.#check();
    });
    signal.addEventListener('abort', () => {
      stopListening();
      this.#timer?.cancel();
    });
    this.#check();
  }

  /** The Go syncers of this site that are alive. Version 1.4 stops without leaving, so a failed one counts as stopped. */
  get running(): readonly string[] {
    return this.#running;
  }

  /** The first call without running Go syncers compares the mappings. */
  mayLead(): boolean {
    const { goRevision, hasBeenLed } = this.#options;
    if (this.#running.length > 0) return false;
    // The first leader may lose its term before it has stamped the copies, so a wait that has begun runs to its end.
    if (goRevision === undefined || (this.#turn === 'unknown' && hasBeenLed())) return true;
    if (this.#turn === 'unknown') void this.#awaitTurn(goRevision);
    return this.#turn === 'come';
  }

  #ofSite(isGo: boolean): readonly string[] {
    const { pool, cluster } = this.#options;
    return pool.members().flatMap((member) => {
      const tags = readTags(member);
      const isAlive = member.status === 'alive' || member.status === 'leaving';
      return isAlive && tags?.cluster === cluster && (tags.api === 0) === isGo ? member.name : [];
    });
  }

  #check(): void {
    const { logger, changed } = this.#options;
    const running = [...this.#ofSite(true)].sort();
    if (running.join() === this.#running.join()) return;
    this.#running = running;
    if (running.length === 0)
      logger.info({}, 'no Go syncer of this site runs: the replicas may lead');
    else {
      const text = `Go syncers of this site still run (${running.join(', ')})`;
      logger.warn({ running }, `${text}: the replicas write nothing until all have stopped`);
    }
    changed();
  }

  async #awaitTurn(own: number): Promise<void> {
    const { pool, queries, clock, logger, changed } = this.#options;
    this.#turn = 'waiting';
    const others = this.#ofSite(false).filter((name) => name !== pool.node);
    const options = { timeoutMs: queryTimeoutMs, filterNodes: others };
    const answers =
      others.length === 0 ? undefined : queries.query(query, new Uint8Array(), options);
    const responses = (await answers?.catch(() => undefined))?.responses ?? [];
    const newer = responses.find(({ payload }) => Number(Buffer.from(payload).toString()) > own);
    if (newer !== undefined) {
      logger.info({ replica: newer.from }, `${newer.from} has a newer mapping, and leads first`);
    }
    this.#timer = clock.after(newer === undefined ? 0 : precedenceMs, () => {
      this.#turn = 'come';
      changed();
    });
  }
}
