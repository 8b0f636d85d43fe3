// The exchange with Go syncers. Connects the importers, the responder and the announcer.

import { status } from '@grpc/grpc-js';
import { Emitter } from '../../../proto/system/emitter.ts';
import type { GoSite } from '../../model/go-site.ts';
import type { ImportSink } from '../../model/records.ts';
import { every, type Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { GossipPool } from '../gossip/pool.ts';
import type { PeerSite } from '../membership/peers.ts';
import { readTags } from '../directory/tags.ts';
import type { StreamStatus } from '../replication/stream-status.ts';
import { Announcer } from './announcer.ts';
import { GoImporter } from './importer.ts';
import { inheritedIds, type InheritedIds, type StoredExport } from './inherited.ts';
import { announceEveryMs } from './limits.ts';
import { Responder, type ResponderOptions } from './responder.ts';
import type { Caller, GoClient, Reply } from './rpc.ts';
import { exportStreamOf, goSiteOf, pullExpectedMs } from './site-status.ts';

const discoveredEvent = 'discovered';
/** How often importers confirm to the engine that gossip hears their site. */
const tickMs = 1_000;

type Pool = Pick<GossipPool, 'members' | 'onEvent' | 'sendEvent'>;

export interface GoAdapterOptions extends Omit<ResponderOptions, 'sites' | 'inherited'> {
  /** Of the Go syncer that this syncer has replaced. */
  readonly storedExport: StoredExport | undefined;
  sinkFor(site: string): ImportSink;
  connect(site: string, address: string, tls: boolean): GoClient;
  /** False in a closed pool, and while the site waits for a review after an upgrade or a restore. */
  isOffered(): boolean;
  isLeader(): boolean;
  readonly logger: Logger;
}

export class GoAdapter {
  readonly #options: GoAdapterOptions;
  readonly #importers = new Map<string, GoImporter>();
  readonly #responder: Responder;
  readonly #changes = new Emitter();
  readonly onChange = this.#changes.on;
  #pool: Pool | undefined;
  #stopListening: (() => void) | undefined;
  /** Only while gossip hears a Go syncer. */
  #running: { readonly announcer: Announcer; readonly timer: Timer } | undefined;
  #inherited: InheritedIds | undefined;
  /** The members with our site name, in any state: a Go syncer may ask each of them. */
  #ownSyncers = 1;

  /** The sites of the last `follow`, if the exchange was not offered then. */
  #withheld: readonly PeerSite[] = [];

  constructor(options: GoAdapterOptions) {
    this.#options = options;
    this.#responder = new Responder({
      ...options,
      sites: () => [...this.#importers.values()],
      inherited: (record, service) => (this.#inherited ??= this.#readInherited())(record, service),
    });
  }

  start(pool: Pool): void {
    this.#pool = pool;
    this.#stopListening = pool.onEvent((event) => {
      if (event.type !== 'user-event' || event.event.name !== discoveredEvent) return;
      this.#importers.get(Buffer.from(event.event.payload).toString())?.announced();
    });
  }

  /** Takes all sites of Go syncers. A site that is no longer among them has a syncer of ours now. */
  follow(sites: readonly PeerSite[]): void {
    const isOffered = this.#options.isOffered();
    this.#withheld = isOffered ? [] : sites;
    const offered = isOffered ? sites : [];
    for (const siteName of this.#importers.keys()) {
      if (offered.some((site) => site.cluster === siteName)) continue;
      this.#remove(siteName, isOffered ? undefined : 'a closed pool has no Go syncers');
    }
    const members = offered.length === 0 ? [] : (this.#pool?.members() ?? []);
    const { cluster: own } = this.#options;
    this.#ownSyncers = members.filter((member) => readTags(member)?.cluster === own).length;
    let hasNewcomer = false;
    for (const site of offered) {
      const known = this.#importers.get(site.cluster);
      hasNewcomer ||= site.presence === 'live' && known?.site.presence !== 'live';
      if (known !== undefined) known.update(site);
      else if (site.presence !== 'left') this.#add(site);
    }
    if (this.#live.length === 0) this.#rest();
    else if (hasNewcomer) (this.#running ??= this.#run()).announcer.soon();
  }

  /** Begins the exchange if it is offered by now. */
  checkOffer(): void {
    if (this.#withheld.length > 0 && this.#options.isOffered()) this.follow(this.#withheld);
  }

  readonly reply = async (caller: Caller): Promise<Reply> => {
    if (!this.#options.isOffered()) {
      return { code: status.UNIMPLEMENTED, details: 'this site exchanges nothing with Go syncers' };
    }
    const before = JSON.stringify(this.sites());
    const reply = await this.#responder.reply(caller);
    if (!Buffer.isBuffer(reply)) {
      this.#options.logger.debug({ ...caller }, `no answer for a Go syncer: ${reply.details}`);
    }
    if (JSON.stringify(this.sites()) !== before) this.#changes.emit();
    return reply;
  };

  /** The Go sites that gossip hears. */
  sites(): readonly GoSite[] {
    return this.#live.map((importer) => this.#siteOf(importer));
  }

  streams(): readonly StreamStatus[] {
    return [...this.#importers.values()].flatMap((importer) => [
      importer.status,
      exportStreamOf(importer, this.#siteOf(importer)),
    ]);
  }

  stop(): void {
    this.#stopListening?.();
    for (const site of this.#importers.keys()) this.#remove(site);
    this.#rest();
  }

  get #live(): readonly GoImporter[] {
    return [...this.#importers.values()].filter(({ site }) => site.presence === 'live');
  }

  #siteOf(importer: GoImporter): GoSite {
    const pull = this.#responder.lastPull(importer.site.cluster);
    return goSiteOf(importer, pull, pullExpectedMs(this.#ownSyncers), this.#options.clock);
  }

  /** Whether a Go site has pulled lately, but not since this time. With replicas, it may have asked another one. */
  #isBehind(sinceMs: number): boolean {
    if (this.#ownSyncers > 1) return false;
    return this.#live.some(({ site }) => {
      const atMs = this.#responder.lastPull(site.cluster)?.atMs ?? -Infinity;
      return atMs < sinceMs && atMs > sinceMs - 2 * announceEveryMs;
    });
  }

  #add(site: PeerSite): void {
    const options = this.#options;
    const { cluster } = site;
    const importer = new GoImporter(site, {
      sink: options.sinkFor(cluster),
      connect: (address, tls) => options.connect(cluster, address, tls),
      onChange: this.#changes.emit,
      clock: options.clock,
      logger: options.logger,
    });
    this.#importers.set(cluster, importer);
  }

  #remove(site: string, reason?: string): void {
    this.#importers.get(site)?.stop(reason);
    this.#importers.delete(site);
    this.#responder.forget(site);
  }

  #run(): { readonly announcer: Announcer; readonly timer: Timer } {
    const { cluster, source, clock, logger } = this.#options;
    const send = (): void => {
      if (!this.#options.isLeader()) return;
      this.#pool?.sendEvent(discoveredEvent, Buffer.from(cluster), true).catch((error: unknown) => {
        logger.debug({ error: String(error) }, 'the discovered event could not be sent');
      });
    };
    return {
      announcer: new Announcer({
        source,
        clock,
        send,
        listeners: () => this.#live,
        isBehind: (sinceMs) => this.#isBehind(sinceMs),
      }),
      timer: every(clock, tickMs, () => {
        if (!this.#options.isOffered()) this.follow([]);
        for (const importer of this.#importers.values()) importer.tick();
      }),
    };
  }

  #rest(): void {
    this.#running?.announcer.stop();
    this.#running?.timer.cancel();
    this.#running = undefined;
  }

  #readInherited(): InheritedIds {
    const { storedExport, logger } = this.#options;
    try {
      if (storedExport !== undefined) return inheritedIds(storedExport);
    } catch (error) {
      const text =
        'the last export of the Go syncer is unreadable, so its peers replace their copies';
      logger.warn({ error: String(error) }, text);
    }
    return () => undefined;
  }
}
