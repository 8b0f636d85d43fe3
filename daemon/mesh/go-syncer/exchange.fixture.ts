// Recorded answers of real Go syncers, and an adapter on a virtual clock with played Go syncers around it.

import assert from 'node:assert';
import { readFileSync } from 'node:fs';
import { SyncData } from '../../../proto/gen/syncer/go/v1/sync.ts';
import { encodeInstance, encodeService } from '../../model/record-codec.ts';
import { instanceRecordKey, serviceRecordKey } from '../../model/records.ts';
import type { Instance, Service } from '../../model/service.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { nullStore, OfferingLog } from '../../sync/export/offers.ts';
import { PeerState } from '../../sync/peers/peer-state.ts';
import type { PoolEvent } from '../gossip/pool.ts';
import type { PeerSite } from '../membership/peers.ts';
import { GoAdapter, type GoAdapterOptions } from './adapter.ts';
import { nativesIn } from './decode.ts';
import type { Dialect } from './dialect.ts';

const file = new URL('../../../test/fixtures/go-sync-vectors.json', import.meta.url);
const vectors = JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>;

export function recorded(dialect: Dialect): SyncData {
  const hex = vectors[dialect === '1.3' ? 'pullA_1_3_0' : 'pullB_1_4_8'] ?? '';
  return SyncData.decode(Buffer.from(hex, 'hex'));
}

/** The service `orders` of the recordings, and its instance. */
export const orders = nativesIn(recorded('1.4'))[1] ?? assert.fail('the recording lacks orders');

export function goSite(site: string, host: string, more: Partial<PeerSite> = {}): PeerSite {
  const fixed = { registry: '', tls: false, presence: 'live', replicates: false } as const;
  return { cluster: site, addresses: [`${host}:30191`], ...fixed, ...more };
}

export function playedPool(more: Partial<GoAdapterOptions> = {}) {
  const clock = new VirtualClock();
  const log = new OfferingLog('ours', nullStore);
  log.markReady();
  log.setHealth({ state: 'healthy', reason: '' });
  const ignore = (): undefined => undefined;
  const peer = new PeerState('go', undefined, clock, {
    serviceChanged: ignore,
    peerChanged: ignore,
    reportTo: ignore,
  });
  /** What the Go syncers do. */
  const go = { answer: recorded('1.4') as SyncData | Error, isVersion2: false, pulls: 0 };
  const announcedMs: number[] = [];
  let tell: (event: PoolEvent) => void = ignore;
  const adapter = new GoAdapter({
    cluster: 'ours',
    registryKind: 'servicecenter',
    source: log,
    storedExport: undefined,
    sinkFor: () => peer,
    connect: () => ({
      isVersion2: () => Promise.resolve(go.isVersion2),
      pull() {
        go.pulls += 1;
        return go.answer instanceof Error
          ? Promise.reject(go.answer)
          : Promise.resolve(Buffer.from(SyncData.encode(go.answer).finish()));
      },
    }),
    isOffered: () => true,
    isLeader: () => true,
    isCurrent: () => Promise.resolve(true),
    clock,
    logger: silentLogger,
    ...more,
  });
  adapter.start({
    members: () => [],
    onEvent(listener) {
      tell = listener;
      return ignore;
    },
    sendEvent: () => Promise.resolve(void announcedMs.push(clock.monotonicMs())),
  });
  return {
    clock,
    log,
    peer,
    go,
    adapter,
    announcedMs,
    /** The Go site `go` announces. */
    async announce(name = 'discovered'): Promise<void> {
      tell({ type: 'user-event', event: { name, payload: Buffer.from('go'), lamportTime: 1 } });
      await clock.advanceAsync(0);
    },
    /** Exports an instance of `orders`, or of another service. */
    put(
      changes: Partial<Instance>,
      service: Service = orders.service,
      offeredTo?: string[],
    ): string {
      const instance = { ...orders.instance, serviceId: service.serviceId, ...changes };
      const key = instanceRecordKey(instance);
      log.upsert('service', serviceRecordKey(service), encodeService(service), 0, { offeredTo });
      log.upsert('instance', key, encodeInstance(instance), 0, { offeredTo });
      log.notify();
      return key;
    },
    /** Returns our answer, or the reason why there is none. */
    async pull(host = '192.0.2.1', userAgent = 'grpc-go/1.19.0'): Promise<SyncData | string> {
      const reply = await adapter.reply({ host, userAgent, isVersion2: false });
      return Buffer.isBuffer(reply) ? SyncData.decode(reply) : reply.details;
    },
  };
}
