// Pulls the export of one Go site whenever it announces one, and decides whether that site is connected.

import { SyncData } from '../../../proto/gen/syncer/go/v1/sync.ts';
import { unsupportedReason } from '../../model/go-site.ts';
import type { ImportSink, StreamState } from '../../model/records.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import type { Logger } from '../../support/logger.ts';
import type { PeerSite } from '../membership/peers.ts';
import type { StreamStatus } from '../replication/stream-status.ts';
import { newFigures } from '../replication/stream-figures.ts';
import { AnswerFeed } from './answer-feed.ts';
import { nativesIn } from './decode.ts';
import { formatOf, type Format } from './dialect.ts';
import { goTickMs } from './limits.ts';
import type { GoClient } from './rpc.ts';

/** A Go syncer that has just started answers with old data or none. It has usually announced new data by this time. */
const firstPullAfterMs = 3_000;
/** Without an announcement we pull anyway, because gossip may lose one. */
const pullEveryMs = goTickMs + 5_000;
const retryMs = 5_000;
/** A site is silent when two of its announcements are missing, or two pulls have failed, although gossip hears it. */
const silentAfterMs = 2.5 * goTickMs;

export interface ImporterOptions {
  readonly sink: ImportSink;
  connect(address: string, tls: boolean): GoClient;
  readonly onChange: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class GoImporter {
  /** Of the last answer that showed one. */
  format: Format | undefined;
  /** Version 2.0 answers with its last full synchronisation, however old that is. So nothing is taken from it. */
  isVersion2: boolean | undefined;
  /** When it last announced, monotonic. */
  announcedMs: number | undefined;
  /** Whether a pull has ended since the site came into the pool. */
  wasTried = false;
  readonly #options: ImporterOptions;
  readonly #feed: AnswerFeed;
  readonly #figures = newFigures();
  #site: PeerSite;
  #state: StreamState = 'connecting';
  #reason = '';
  #since: Moment;
  #address = '';
  #liveSinceMs = 0;
  #answeredMs = 0;
  #dueMs = Infinity;
  #isPulling = false;
  #isStopped = false;

  constructor(site: PeerSite, options: ImporterOptions) {
    this.#options = options;
    this.#feed = new AnswerFeed(options.sink, options.clock);
    this.#site = { ...site, presence: 'silent' };
    this.#since = new Moment(options.clock);
    options.sink.setStreamState('connecting', '');
    this.update(site);
  }

  get site(): PeerSite {
    return this.#site;
  }
  /** Since when gossip has heard the site, monotonic. */
  get liveSinceMs(): number {
    return this.#liveSinceMs;
  }

  get status(): StreamStatus {
    return {
      ...this.#figures,
      direction: 'import',
      cluster: this.#site.cluster,
      node: '',
      registryKind: this.format?.plugin ?? '',
      via: 'pull',
      address: this.#address,
      state: this.#state,
      reason: this.#reason,
      sinceMs: this.#since.dateMs,
    };
  }

  /** Takes what gossip says about the site. */
  update(site: PeerSite): void {
    const wasLive = this.#site.presence === 'live';
    this.#site = site;
    if (site.presence === 'left') this.#set('left', 'its Go syncer has stopped');
    else if (site.presence === 'silent') this.#set('silent', '');
    else if (!wasLive) {
      this.#liveSinceMs = this.#answeredMs = this.#options.clock.monotonicMs();
      this.#dueMs = this.#liveSinceMs + firstPullAfterMs;
      this.announcedMs = this.isVersion2 = undefined;
      this.wasTried = false;
      this.#set('connecting', '');
    }
  }

  /** Takes its event `discovered`. */
  announced(): void {
    this.announcedMs = this.#dueMs = this.#options.clock.monotonicMs();
    this.tick();
  }

  /** Does what is due. While gossip hears the site, its last answer counts as its present export. */
  tick(): void {
    if (this.#site.presence !== 'live' || this.isVersion2 === true) return;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs >= this.#dueMs && !this.#isPulling) void this.#pull();
    if (this.#isMute) this.#set('silent', 'its Go syncer announces nothing');
    else if (nowMs - this.#answeredMs > silentAfterMs) this.#set('silent', this.#reason);
    if (this.#state === 'connected') this.#feed.heartbeat();
  }

  /** Without a reason, the sink is not told, because a stream may take over. */
  stop(reason?: string): void {
    this.#isStopped = true;
    if (reason !== undefined) this.#set('left', reason);
  }

  /** A Go syncer that announces nothing does not read its registry either, so its answer is old. */
  get #isMute(): boolean {
    const lastMs = this.announcedMs ?? this.#liveSinceMs;
    return this.#options.clock.monotonicMs() - lastMs > silentAfterMs;
  }

  async #pull(): Promise<void> {
    const { clock } = this.#options;
    this.#isPulling = true;
    this.#dueMs = clock.monotonicMs() + pullEveryMs;
    let failure: string | undefined;
    for (const address of this.#site.addresses) {
      failure = await this.#pullFrom(address).then(() => undefined, grpcReason);
      if (failure === undefined) break;
    }
    this.#isPulling = false;
    this.wasTried = true;
    if (this.#isStopped) return;
    if (this.isVersion2 === true) this.#set('silent', unsupportedReason);
    else if (failure !== undefined) {
      this.#dueMs = Math.min(this.#dueMs, clock.monotonicMs() + retryMs);
      // What has changed since its last announcement is missing here.
      this.#set(this.#state === 'connected' ? 'connecting' : this.#state, failure);
    }
    this.#options.onChange();
  }

  async #pullFrom(address: string): Promise<void> {
    const { clock } = this.#options;
    const client = this.#options.connect(address, this.#site.tls);
    this.isVersion2 ??= await client.isVersion2();
    if (this.isVersion2) return;
    // Until it announces, a Go syncer that has come back may answer with what it stored before its stop.
    const mayBeOlder = this.announcedMs === undefined && this.#options.sink.position !== undefined;
    const bytes = await client.pull();
    if (this.#isStopped || this.#site.presence !== 'live' || this.#isMute) return;
    const data = SyncData.decode(bytes);
    const natives = nativesIn(data);
    this.format = formatOf(data) ?? this.format;
    if (mayBeOlder) return;
    this.#address = address;
    this.#answeredMs = clock.monotonicMs();
    this.#figures.bytesIn += bytes.length;
    this.#set('connected', '');
    this.#feed.take(natives);
  }

  #set(state: StreamState, reason: string): void {
    if (state === this.#state && reason === this.#reason) return;
    const { sink, clock, logger } = this.#options;
    if (state !== this.#state) {
      this.#since = new Moment(clock);
      logger.info({ peer: sink.cluster, state, reason }, `import from ${sink.cluster}: ${state}`);
    }
    if (state === 'silent' || state === 'left') this.#feed.restart();
    this.#state = state;
    this.#reason = reason;
    sink.setStreamState(state, reason);
    this.#options.onChange();
  }
}
