// Sends this site's report to each running syncer of its managers. While none runs, nothing is computed or sent.

import { credentials } from '@grpc/grpc-js';
import { isDeepStrictEqual } from 'node:util';
import type { Role } from '../../../../proto/control/roles.ts';
import type {
  PortableSettings,
  SiteReport,
} from '../../../../proto/gen/syncer/control/v1/control.ts';
import {
  ManagerServiceClient,
  type ReportRequest,
} from '../../../../proto/gen/syncer/manager/v1/manager.ts';
import type { MemberChannels, SyncerEndpoint } from '../../../mesh/member-channels.ts';
import { backoff } from '../../../support/backoff.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import type { Random } from '../../../support/random.ts';
import type { Managers } from './managers.ts';
import { urgentPart } from '../../../../proto/status/site-report.ts';

/** Also how old the figures in a report's sentences may be. A lower value costs an edge more traffic. */
export const heartbeatMs = 60_000;
/** A new condition reaches a manager this much later, at most. */
const checkMs = 700;
/** Each attempt costs a TLS handshake. A manager that the pool has seen return is called at once. */
const retries = { initialMs: 500, maxMs: 300_000, factor: 2 };

export interface ReporterOptions {
  readonly node: string;
  readonly managers: Pick<Managers, 'roles'>;
  readonly channels: Pick<MemberChannels, 'syncers' | 'connect'>;
  readonly report: () => Promise<SiteReport>;
  readonly settings: () => PortableSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export class Reporter {
  readonly #options: ReporterOptions;
  readonly #running = new Map<string, AbortController>();
  #roles: ReadonlyMap<string, Role> = new Map();

  constructor(options: ReporterOptions) {
    this.#options = options;
  }

  /** Call it when the grants or the members have changed. */
  update(): void {
    const { managers, channels } = this.#options;
    this.#roles = managers.roles();
    const syncers = this.#roles.size === 0 ? [] : channels.syncers();
    this.#reportTo(syncers.filter(({ site, isAlive }) => isAlive && this.#roles.has(site)));
  }

  stop(): void {
    this.#reportTo([]);
  }

  #reportTo(syncers: readonly SyncerEndpoint[]): void {
    const wanted = new Map(syncers.map((to) => [JSON.stringify(to), to]));
    for (const [key, running] of this.#running) {
      if (wanted.delete(key)) continue;
      running.abort();
      this.#running.delete(key);
    }
    for (const [key, to] of wanted) {
      const running = new AbortController();
      this.#running.set(key, running);
      // It only rejects when it is aborted.
      this.#keepReporting(to, running.signal).catch(() => undefined);
    }
  }

  async #keepReporting(to: SyncerEndpoint, signal: AbortSignal): Promise<never> {
    const { clock, random, logger } = this.#options;
    const pauses = backoff(retries, random);
    for (;;) {
      await this.#stream(to, signal, () => pauses.reset()).catch((error: unknown) =>
        logger.debug({ manager: to.site, error: String(error) }, 'the reports have ended'),
      );
      await sleep(clock, pauses.nextMs(), signal);
    }
  }

  async #stream(to: SyncerEndpoint, signal: AbortSignal, onAccepted: () => void): Promise<void> {
    const connection = await this.#options.channels.connect(to);
    const client = new ManagerServiceClient(to.address, credentials.createInsecure(), {
      channelOverride: connection.channel,
    });
    const ended = new AbortController();
    const call = client.report((error) => ended.abort(error));
    call.on('metadata', onAccepted);
    try {
      const open = AbortSignal.any([signal, ended.signal, connection.outdated]);
      for await (const message of this.#messages(to.site, open)) {
        if (!call.write(message)) throw new Error('the manager does not read them');
      }
    } finally {
      call.cancel();
      connection.close();
    }
  }

  async *#messages(manager: string, signal: AbortSignal): AsyncIterable<ReportRequest> {
    const { node, clock } = this.#options;
    let sent:
      | { report: SiteReport; settings: PortableSettings; urgent: string; atMs: number }
      | undefined;
    for (;;) {
      if (sent !== undefined) await sleep(clock, checkMs, signal);
      const report = await this.#options.report();
      signal.throwIfAborted();
      const role = this.#roles.get(manager) ?? '';
      const [urgent, atMs] = [role + urgentPart(report), clock.monotonicMs()];
      const settings = this.#options.settings();
      const sameSettings = isDeepStrictEqual(settings, sent?.settings);
      if (sameSettings && urgent === sent?.urgent && atMs - sent.atMs < heartbeatMs) continue;
      const samePeers = isDeepStrictEqual(report.peers, sent?.report.peers);
      const news = isDeepStrictEqual(report, sent?.report)
        ? undefined
        : { ...report, peers: samePeers ? [] : report.peers };
      yield {
        nowMs: clock.nowMs(),
        node,
        role,
        report: news,
        samePeers,
        settings: sameSettings ? undefined : settings,
      };
      sent = { report, settings, urgent, atMs };
    }
  }
}
