// The records of one peer's export that have arrived so far, and its removals. If a snapshot omits a record, that stays
// as "unproven" until the peer's registry confirms its absence.

import { bucketOf, DigestTable } from '../../model/digest.ts';
import { decodeInstance, decodeService, RecordError } from '../../model/record-codec.ts';
import {
  fitsKind,
  instanceRecordKey,
  serviceRecordKey,
  splitRecordKey,
  type ExportRecord,
  type ExportSize,
  type RemovalProof,
  type RemovalRecord,
} from '../../model/records.ts';
import type { Instance, Service } from '../../model/service.ts';
import type { Redate } from '../../support/clock.ts';
import { ownText, packBytes } from '../../support/compact-strings.ts';
import { boundedMap } from '../../support/expiring-map.ts';

/** How many records one peer may send, which limits our memory. Further ones are refused and reported. */
const maxRecords = 1_000_000;
/** Larger records are refused: no registry accepts an instance or service of that size. */
const maxPayloadBytes = 4 * 1024 * 1024;
/** How many removals of a peer are remembered, so that its copies can be removed. */
const maxRemovals = 200_000;
/**
 * How many of them are remembered after that. If this registry returns to a backup, the copies are back, too. Each costs
 * about 200 bytes.
 */
const maxDone = 5_000;

/** An instance that the peer exports. */
export interface PeerInstance {
  readonly instanceId: string;
  readonly revision: number;
  readonly hash: number;
  originTimeMs: number;
  /** As in `ExportRecord`. */
  readonly spreadMs: number | undefined;
  /** What `originalOf` reads. */
  readonly payload: string;
  /** When it arrived as a change; 0 if it came in a snapshot, in which case its age says nothing about the delay. */
  receivedAtMs: number;
  /** Its copy was written. Another write has another cause, and says nothing about the delay either. */
  wasWritten: boolean;
  /** A snapshot omitted it, and its absence is not proven yet. */
  unproven: boolean;
  /** The snapshot that last contained it. */
  generation: number;
  /** Cache of `sync/plan/derived-copies.ts` for what it worked out from the payload. */
  derived: unknown;
  /** Cache of `sync/measure/consumer-views.ts`. */
  viewed: unknown;
}

/** Returns the instance as the peer exports it; throws `RecordError` if that cannot be read. */
export function originalOf({ payload }: Pick<PeerInstance, 'payload'>): Instance {
  return decodeInstance(payload);
}

export function* readableOriginals({ instances }: PeerService): Generator<Instance> {
  for (const instance of instances.values()) {
    try {
      yield originalOf(instance);
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
    }
  }
}

/** A service that the peer exports, and its instances. */
export interface PeerService {
  readonly serviceId: string;
  /** `undefined` while only its instances have arrived. */
  record: { readonly service: Service; readonly hash: number; readonly bytes: number } | undefined;
  unproven: boolean;
  generation: number;
  readonly instances: Map<string, PeerInstance>;
}

/** How a record left the export. */
export interface PeerRemoval {
  readonly proof: RemovalProof;
  /** As in `RemovalRecord`. */
  readonly deregistered?: boolean | undefined;
  readonly revision: number;
  readonly atMs: number;
}

interface KnownRemoval extends PeerRemoval {
  /** When we learned of it; monotonic. */
  readonly knownMs: number;
}

export class PeerRecords {
  readonly #services = new Map<string, PeerService>();
  readonly #removals = boundedMap<string, KnownRemoval>(maxRemovals);
  /** Removals whose copies are gone. */
  readonly #done = boundedMap<string, KnownRemoval>(maxDone);
  readonly #refused = new Map<string, string>();
  readonly #digests = new DigestTable();
  readonly #changed = new Set<PeerService>();
  #instances = 0;
  #records = 0;
  #payloadBytes = 0;
  #unproven = 0;
  #generation = 0;

  get instanceCount(): number {
    return this.#instances;
  }
  get serviceCount(): number {
    return this.#records - this.#instances;
  }
  get size(): ExportSize {
    return { records: this.#records, payloadBytes: this.#payloadBytes };
  }
  get hasUnproven(): boolean {
    return this.#unproven > 0;
  }
  /** Refused records by key, with the reason. */
  get refused(): ReadonlyMap<string, string> {
    return this.#refused;
  }
  services(): Iterable<PeerService> {
    return this.#services.values();
  }
  service(serviceId: string): PeerService | undefined {
    return this.#services.get(serviceId);
  }
  /** Returns how a record left the export, if that is remembered. */
  removal(key: string): PeerRemoval | undefined {
    return this.#removals.peek(key) ?? this.#done.peek(key);
  }
  /** Follows a step of the peer's clock (`originTimeMs`), or of ours. */
  redate(field: 'originTimeMs' | 'receivedAtMs', redate: Redate): void {
    for (const { instances } of this.#services.values())
      for (const each of instances.values()) each[field] &&= redate(each[field]);
  }
  /** Notes that the copy is gone. */
  removalDone(key: string): void {
    const removal = this.#removals.peek(key);
    if (removal === undefined) return;
    this.#removals.delete(key);
    this.#done.set(key, removal);
  }
  /** `beforeMs` is monotonic. */
  forgetRemovals(beforeMs: number): void {
    for (const removals of [this.#removals, this.#done]) {
      for (const [key, { knownMs }] of [...removals]) if (knownMs < beforeMs) removals.delete(key);
    }
  }

  /** Yields the services that changed since the last call. Empty ones are forgotten afterwards. */
  *takeChanged(): Iterable<PeerService> {
    for (const service of this.#changed) {
      this.#changed.delete(service);
      yield service;
      const isEmpty = service.record === undefined && service.instances.size === 0;
      if (isEmpty) this.#services.delete(service.serviceId);
    }
  }

  /** Starts a snapshot. At its end, `markUnlistedUnproven` marks everything that it did not contain. */
  beginSnapshot(): void {
    this.#generation++;
  }
  markUnlistedUnproven(): void {
    for (const service of this.#services.values()) {
      if (service.record !== undefined && service.generation !== this.#generation) {
        this.#markUnproven(service);
      }
      for (const instance of service.instances.values()) {
        if (instance.generation !== this.#generation) this.#markUnproven(service, instance);
      }
    }
  }

  /** Takes a record; `receivedAtMs` is 0 for one from a snapshot. */
  put(record: ExportRecord, receivedAtMs: number): void {
    const refusal = this.#refusalOf(record);
    if (refusal !== undefined) {
      this.#refused.set(record.key, refusal);
      return;
    }
    const { serviceId, instanceId = '' } = splitRecordKey(record.key) ?? { serviceId: '' };
    this.#removals.delete(record.key);
    this.#done.delete(record.key);
    this.#refused.delete(record.key);
    const service = this.#services.get(serviceId) ?? this.#newService(serviceId);
    const isChanged =
      record.kind === 'service'
        ? this.#putService(service, record)
        : this.#putInstance(service, instanceId, record, receivedAtMs);
    if (isChanged) this.#changed.add(service);
  }

  /** Takes a removal; returns whether we had the record. */
  remove(removal: RemovalRecord, knownMs: number): boolean {
    const { key, proof, deregistered, revision, originTimeMs: atMs } = removal;
    this.#refused.delete(key);
    const found = this.#locate(key);
    if (proof === 'tombstone') {
      if (found !== undefined) this.#delete(found.service, found.instance);
      this.#removals.set(key, { proof, deregistered, revision, atMs, knownMs });
    } else if (found !== undefined) {
      this.#markUnproven(found.service, found.instance);
    }
    return found !== undefined;
  }

  /** Deletes all unproven records: the peer's registry confirms its export up to `revision`. */
  concludeAbsence(revision: number, atMs: number, knownMs: number): void {
    const removal = { proof: 'absence', revision, atMs, knownMs } as const;
    for (const service of [...this.#services.values()]) {
      for (const instance of [...service.instances.values()]) {
        if (!instance.unproven) continue;
        this.#delete(service, instance);
        this.#removals.set(keyOf(service, instance), removal);
      }
      if (service.unproven) {
        this.#delete(service);
        this.#removals.set(keyOf(service), removal);
      }
    }
  }

  /** Returns the digests of all proven records (model/digest.ts). */
  digests(): readonly number[] {
    return this.#digests.values();
  }
  /** Returns the hashes of the proven records in one bucket, by key. */
  bucket(index: number): ReadonlyMap<string, number> {
    const hashes = new Map<string, number>();
    const add = (key: string, hash: number): void => {
      if (bucketOf(key) === index) hashes.set(key, hash);
    };
    for (const service of this.#services.values()) {
      const { record, unproven, instances } = service;
      if (record !== undefined && !unproven) add(keyOf(service), record.hash);
      for (const instance of instances.values()) {
        if (!instance.unproven) add(keyOf(service, instance), instance.hash);
      }
    }
    return hashes;
  }

  #refusalOf({ key, kind, payload }: ExportRecord): string | undefined {
    if (payload.length > maxPayloadBytes) {
      return `record of ${payload.length} bytes, over the limit of ${maxPayloadBytes}`;
    }
    if (this.#records >= maxRecords && this.#locate(key) === undefined) {
      return `the peer exports more than ${maxRecords} records`;
    }
    return fitsKind(key, kind) ? undefined : 'a key that does not fit its kind';
  }

  #putInstance(
    service: PeerService,
    instanceId: string,
    record: ExportRecord,
    receivedAtMs: number,
  ): boolean {
    const { key, hash, revision, originTimeMs, spreadMs, payload } = record;
    const before = service.instances.get(instanceId);
    if (before === undefined) {
      this.#instances++;
      this.#records++;
    } else {
      const isRevived = this.#revive(before, key, before.hash);
      if (before.hash === hash) return isRevived;
      this.#digests.toggle(key, before.hash);
    }
    this.#digests.toggle(key, hash);
    const packed = packBytes(payload);
    this.#payloadBytes += packed.length - (before?.payload.length ?? 0);
    const id = before?.instanceId ?? ownText(instanceId);
    // Without a spread, which would take more memory and time for each of 150,000 instances.
    service.instances.set(id, {
      instanceId: id,
      revision,
      hash,
      originTimeMs,
      spreadMs,
      receivedAtMs,
      wasWritten: false,
      payload: packed,
      unproven: false,
      generation: this.#generation,
      derived: undefined,
      viewed: undefined,
    });
    return true;
  }

  #putService(service: PeerService, { key, hash, payload }: ExportRecord): boolean {
    const before = service.record;
    const isRevived = this.#revive(service, key, before?.hash);
    if (before?.hash === hash) return isRevived;
    try {
      service.record = { service: decodeService(payload), hash, bytes: payload.length };
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      this.#refused.set(key, error.message);
      return false;
    }
    this.#payloadBytes += payload.length - (before?.bytes ?? 0);
    if (before === undefined) this.#records++;
    else this.#digests.toggle(key, before.hash);
    this.#digests.toggle(key, hash);
    return true;
  }

  /** Notes that the peer still exports a record; returns whether that was unproven. */
  #revive(subject: PeerService | PeerInstance, key: string, hash: number | undefined): boolean {
    subject.generation = this.#generation;
    if (!subject.unproven || hash === undefined) return false;
    subject.unproven = false;
    this.#unproven--;
    this.#digests.toggle(key, hash);
    return true;
  }

  #newService(serviceId: string): PeerService {
    const service: PeerService = {
      serviceId: ownText(serviceId),
      record: undefined,
      unproven: false,
      generation: this.#generation,
      instances: new Map(),
    };
    this.#services.set(service.serviceId, service);
    return service;
  }

  /** Marks a record as unproven: it is kept, but no longer part of the digests. */
  #markUnproven(service: PeerService, instance?: PeerInstance): void {
    const subject = instance ?? service;
    const hash = instance?.hash ?? service.record?.hash;
    if (subject.unproven || hash === undefined) return;
    subject.unproven = true;
    this.#unproven++;
    this.#digests.toggle(keyOf(service, instance), hash);
    this.#changed.add(service);
  }

  #delete(service: PeerService, instance?: PeerInstance): void {
    const subject = instance ?? service;
    const hash = instance?.hash ?? service.record?.hash;
    if (hash === undefined) return;
    if (subject.unproven) this.#unproven--;
    else this.#digests.toggle(keyOf(service, instance), hash);
    this.#records--;
    this.#payloadBytes -= instance?.payload.length ?? service.record?.bytes ?? 0;
    if (instance === undefined) {
      service.record = undefined;
      service.unproven = false;
    } else {
      this.#instances--;
      service.instances.delete(instance.instanceId);
    }
    this.#changed.add(service);
  }

  #locate(
    key: string,
  ): { readonly service: PeerService; readonly instance: PeerInstance | undefined } | undefined {
    const { serviceId = '', instanceId } = splitRecordKey(key) ?? {};
    const service = this.#services.get(serviceId);
    const instance = instanceId === undefined ? undefined : service?.instances.get(instanceId);
    const isHeld =
      instanceId === undefined ? service?.record !== undefined : instance !== undefined;
    return service !== undefined && isHeld ? { service, instance } : undefined;
  }
}

function keyOf({ serviceId }: PeerService, instance?: PeerInstance): string {
  if (instance === undefined) return serviceRecordKey({ serviceId });
  return instanceRecordKey({ serviceId, instanceId: instance.instanceId });
}
