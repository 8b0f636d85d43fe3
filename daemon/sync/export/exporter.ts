// Brings native instances from the local registry into the export log, after the export rules and without secrets.
// Every way out reads that log. Copies carry a stamp and are never exported again, so nothing can echo.

import { errorMessage } from '../../../proto/error-message.ts';
import { Emitter } from '../../../proto/system/emitter.ts';
import type { UnexportedService } from '../../model/consumer-view.ts';
import { decodeHealthReason, encodeHealthReason } from '../../model/health-reason.ts';
import { because } from '../../model/reason.ts';
import { encodeInstance, encodeService } from '../../model/record-codec.ts';
import {
  instanceRecordKey,
  maxKeyLength,
  serviceRecordKey,
  splitRecordKey,
  type ExportRecord,
  type RemovalProof,
} from '../../model/records.ts';
import type { Instance, Service } from '../../model/service.ts';
import { withoutStamp } from '../../model/stamp.ts';
import type { RegistryChange, RegistryCondition, Span } from '../../registry/driver.ts';
import { toleranceMs } from '../../support/clock.ts';
import type { Random } from '../../support/random.ts';
import { isLoss, mayHaveEndedLeases } from '../local/condition.ts';
import type { LocalService, LocalView } from '../local/local-view.ts';
import { onlyHeeding } from '../rules/audience.ts';
import { rewriteEndpoints } from '../rules/rewrites.ts';
import { choiceFor, isRestricted, type CompiledRules } from '../rules/rules.ts';
import { instanceWithoutSecrets, serviceWithoutSecrets } from '../rules/secrets.ts';
import type { RuleVerdict } from '../rules/verdict.ts';
import { everybody, type ExportLog } from './export-log.ts';
import type { StartGap } from './start-gap.ts';

export class Exporter {
  readonly #log: ExportLog;
  readonly #view: LocalView;
  readonly #gap: StartGap;
  readonly #conditions = new Emitter<[RegistryCondition]>();
  /** Subscribes to the condition of the registry: that of the driver, or the wait for what an earlier process exported. */
  readonly onCondition = this.#conditions.on;
  #rules: CompiledRules;
  #driverCondition: RegistryCondition | undefined;
  #condition: RegistryCondition | undefined;
  #isRestored = false;
  /** The revision before the first read of a registry that has kept its content. */
  #keptAt: number | undefined;
  /** Whether the log is partial only because a crash has lost its newest records. */
  #hasLostNewest = false;
  /** False in a follower: its log is the leader's (`follower-log.ts`). */
  #writes = true;
  /**
   * Records that a follower has seen leaving, in case the leader fails before it does. Instances of an earlier process have
   * no record, so `StartGap` remembers those by key.
   */
  readonly #seenLeaving = new WeakSet<ExportRecord>();
  /** By the key of the record that could not be made. */
  readonly #invalid = new Map<string, UnexportedService>();

  constructor(log: ExportLog, view: LocalView, rules: CompiledRules, gap: StartGap) {
    this.#gap = gap;
    this.#log = log;
    this.#view = view;
    this.#rules = rules;
    log.onChange(() => {
      if (this.#writes) return;
      if (isLoss(decodeHealthReason(log.health.reason).code ?? '')) gap.revoke();
      this.#updateCondition(0);
    });
  }

  /** The services with a record that cannot be sent. */
  get invalid(): readonly UnexportedService[] {
    for (const key of this.#invalid.keys()) if (!this.#isInView(key)) this.#invalid.delete(key);
    return [...new Map(Array.from(this.#invalid.values(), (each) => [each.name, each])).values()];
  }

  /** The services with instances that only go where their access lists are in force. */
  get restricted(): readonly UnexportedService[] {
    const names = new Set<string>();
    for (const { service, natives } of this.#view.services()) {
      if (service.accessList === undefined || natives.size === 0) continue;
      const verdict = this.#rules.exportVerdict(service);
      const isPlain =
        verdict.included && (verdict.offeredTo ?? verdict.rename ?? verdict.choose) === undefined;
      if (isPlain && isRestricted(service, verdict)) names.add(`${service.app}/${service.name}`);
    }
    return Array.from(names, (name) => ({ name, reason: because('restricted') }));
  }

  /** Whether the driver misses nothing, and only instances of an earlier process are waited for. */
  get awaitsEarlierExport(): boolean {
    return this.#condition !== this.#driverCondition;
  }

  /** Loaded records after this revision are newer than the stored continuity markers, which prove nothing about them. */
  markersStoredAt(revision: number): void {
    if (revision === 0) this.#gap.revoke();
    this.#gap.doubt(this.#log.unconfirmedKeysAfter(revision));
  }

  /** The loaded log is from a backup, so other sites may have copies of instances that it lacks. */
  restored(): void {
    this.#isRestored = true;
  }

  /** The last run has sent records that it never stored, so their owners are waited for without knowing them. */
  lostNewest(): void {
    this.#hasLostNewest = !this.#log.isPartial;
    this.#log.markOutdated();
  }

  /** Stops writing: from now on the log mirrors the leader's. */
  follow(): void {
    this.#writes = false;
  }

  /** Starts writing after a takeover (see `ExportLog.takeOver`), and brings the log in line with the view. */
  lead(random: Random, newest: ReadonlySet<string>, nowMs: number): void {
    // One of the newest may have registered again since.
    const left = [...this.#log.records()].filter(
      (record) => this.#seenLeaving.has(record) && !newest.has(record.key),
    );
    this.#log.takeOver(random, newest);
    this.#writes = true;
    for (const { key, offeredTo = everybody } of left)
      this.#log.remove(key, 'tombstone', nowMs, { offeredTo, deregistered: true });
    this.#putAll(nowMs);
    this.#log.markReady();
    this.#conclude(nowMs);
    this.#log.notify();
  }

  /**
   * Ends the time that the newest records of the previous leader had to appear in our view. What the registry does not
   * show by now is missing.
   */
  confirm(newest: ReadonlySet<string>, nowMs: number): void {
    if (!this.#writes) return;
    this.#log.markUnconfirmed([...newest].filter((key) => !this.#isInView(key)));
    this.review(nowMs);
  }

  #isInView(key: string): boolean {
    const { serviceId = '', instanceId } = splitRecordKey(key) ?? {};
    const local = this.#view.byId(serviceId);
    return local !== undefined && (instanceId === undefined || local.natives.has(instanceId));
  }

  /** Brings a change that the view already shows into the log. */
  changed(change: RegistryChange): void {
    if (!this.#writes) {
      this.#gap.readAsFollower(change);
      const recordOf = (ref: Pick<Instance, 'serviceId' | 'instanceId'>) =>
        this.#log.record(instanceRecordKey(ref));
      for (const record of change.instances.map(recordOf))
        if (record !== undefined) this.#seenLeaving.delete(record);
      for (const ref of change.removedInstances) {
        const record = ref.proof === 'tombstone' ? recordOf(ref) : undefined;
        if (record !== undefined) this.#seenLeaving.add(record);
      }
      return;
    }
    const nowMs = change.seenAtMs;
    this.#gap.read(change);
    if (!this.#log.ready && this.#gap.isKept) this.#keptAt = this.#log.revision;
    if (!this.#log.ready && this.#hasLostNewest && this.#gap.isKept) this.#log.setPartial(false);
    if (!this.#log.ready && this.#isRestored && change.kept !== true) this.#log.setPartial(true);
    let wrote = false;
    const reoffered = new Set<string>();
    for (const serviceId of this.#servicesOf(change)) {
      const local = this.#view.byId(serviceId);
      const audience = () => this.#log.record(serviceRecordKey({ serviceId }))?.offeredTo?.join();
      const before = audience();
      if (local !== undefined) wrote = this.#putService(local, nowMs) || wrote;
      if (audience() !== before) reoffered.add(serviceId);
    }
    for (const { serviceId, instanceId } of change.instances) {
      const local = this.#view.byId(serviceId);
      if (local === undefined) continue;
      const instance = local.natives.get(instanceId);
      const did =
        instance === undefined
          ? this.#log.remove(instanceRecordKey({ serviceId, instanceId }), 'tombstone', nowMs)
          : this.#putInstance(local, instance, nowMs, change.since?.(instance));
      wrote = did || wrote;
    }
    for (const { serviceId } of change.services) {
      const local = this.#view.byId(serviceId);
      if (local !== undefined && (this.#rules.readServices || reoffered.has(serviceId))) {
        wrote = this.#putInstances(local, nowMs) || wrote;
      }
    }
    for (const ref of change.removedInstances) {
      wrote =
        this.#log.remove(instanceRecordKey(ref), ref.proof, nowMs, { deregistered: true }) || wrote;
    }
    for (const ref of change.removedServices) {
      wrote = this.#removeService(ref.serviceId, ref.proof, nowMs) || wrote;
    }
    if (!this.#log.ready) {
      this.#log.markReady();
      wrote = true;
    }
    wrote = this.#conclude(nowMs) || wrote;
    this.#noteWithheld();
    if (wrote) this.#log.notify();
  }

  /** Takes the driver's condition. */
  condition(condition: RegistryCondition, nowMs: number): void {
    this.#driverCondition = condition;
    this.#gap.condition(condition);
    if (mayHaveEndedLeases(condition)) this.#keptAt = undefined;
    this.review(nowMs);
  }

  /** Decides again about the records that the registry has not shown. */
  review(nowMs: number): void {
    if (this.#conclude(nowMs)) this.#log.notify();
  }

  /** Applies new rules. What they exclude gets a tombstone: a person has decided it. */
  setRules(rules: CompiledRules, nowMs: number): void {
    this.#rules = rules;
    if (this.#writes && this.#putAll(nowMs)) this.#log.notify();
  }

  #putAll(nowMs: number): boolean {
    let wrote = false;
    for (const local of this.#view.services()) {
      wrote = this.#putService(local, nowMs) || wrote;
      wrote = this.#putInstances(local, nowMs) || wrote;
    }
    this.#noteWithheld();
    return wrote;
  }

  #putInstances(local: LocalService, nowMs: number): boolean {
    let wrote = false;
    for (const instance of local.natives.values()) {
      wrote = this.#putInstance(local, instance, nowMs) || wrote;
    }
    return wrote;
  }

  #noteWithheld(): void {
    const exported = this.#log.size - this.#log.serviceCount;
    this.#log.withhold(Math.max(0, this.#view.nativeInstances - exported));
  }

  /** Removes what has left since an earlier process, and derives the export's health. Returns whether the log changed. */
  #conclude(nowMs: number): boolean {
    const log = this.#log;
    const { revision } = log;
    const mayRemove = this.#writes && log.ready && this.#driverCondition?.state === 'answering';
    this.#updateCondition(mayRemove ? this.#removeUnconfirmed(nowMs) : 0);
    if (this.#writes && log.ready) log.resendUnconfirmed();
    const condition = this.#condition;
    if (!this.#writes || condition === undefined) return false;
    const isChanged = log.setHealth(
      condition.state === 'answering'
        ? { state: 'healthy', reason: '' }
        : {
            state: 'unknown',
            reason: encodeHealthReason(condition.reason, condition.detail),
            provenAfter: this.awaitsEarlierExport ? this.#keptAt : undefined,
          },
    );
    return isChanged || log.revision !== revision;
  }

  /** Returns how many instances stay, because their owners may still register again. Services stay as long. */
  #removeUnconfirmed(nowMs: number): number {
    const gap = this.#gap;
    const remove = (key: string): void => {
      const offeredTo = this.#audienceOf(key);
      this.#log.remove(key, gap.proofOf(key), nowMs, { offeredTo, deregistered: true });
    };
    let awaited = 0;
    for (const key of this.#log.unconfirmedKeys()) {
      if (!key.startsWith('i/')) continue;
      if (gap.awaits(key)) awaited += 1;
      else remove(key);
    }
    if (gap.isOver) this.#log.setPartial(false);
    if (awaited > 0 || this.#log.isPartial) return awaited;
    for (const key of this.#log.unconfirmedKeys()) remove(key);
    gap.forgetProofs();
    return 0;
  }

  #updateCondition(awaited: number): void {
    const isPartial = this.#log.isPartial && !this.#gap.isOver;
    const before = this.#condition;
    let condition = this.#driverCondition;
    if (condition?.state === 'answering' && (isPartial || awaited > 0)) {
      const waiting = this.#gap.waitingFor(isPartial ? undefined : awaited);
      if (before?.state === 'unknown' && before.detail === waiting.detail) {
        const stepMs = (waiting.missing?.untilMs ?? 0) - (before.missing?.untilMs ?? 0);
        if (Math.abs(stepMs) < toleranceMs) return;
      }
      condition = waiting;
    }
    if (condition === undefined || condition === before) return;
    this.#condition = condition;
    this.#conditions.emit(condition);
  }

  /** Returns to whom a record is offered whose content is no longer known; `undefined` if nobody knows. */
  #audienceOf(key: string): readonly string[] | undefined {
    const local = this.#view.byId(splitRecordKey(key)?.serviceId ?? '');
    const verdict = local && this.#rules.exportVerdict(local.service);
    return verdict?.included === true ? (verdict.offeredTo ?? everybody) : undefined;
  }

  /** Returns the services to export again: those that changed, and those whose export depends on changed instances. */
  #servicesOf(change: RegistryChange): ReadonlySet<string> {
    const ids = new Set(change.services.map(({ serviceId }) => serviceId));
    const changed = [...change.instances, ...change.removedInstances];
    for (const serviceId of new Set(changed.map((each) => each.serviceId))) {
      const local = ids.has(serviceId) ? undefined : this.#view.byId(serviceId);
      if (local === undefined) continue;
      const isChosen = this.#rules.exportVerdict(local.service).choose !== undefined;
      if (local.madeBy !== undefined || isChosen) ids.add(serviceId);
    }
    return ids;
  }

  /**
   * Whether to export a service. If rules choose single instances and exclude them all, the service is not exported
   * either.
   */
  #isExported({ service, natives }: LocalService, verdict: RuleVerdict): boolean {
    if (!verdict.included || verdict.choose === undefined || natives.size === 0) {
      return verdict.included;
    }
    return [...natives.values()].some((each) => choiceFor(verdict, each, service).included);
  }

  #putService(local: LocalService, nowMs: number): boolean {
    const { service } = local;
    const key = serviceRecordKey(service);
    const verdict = this.#rules.exportVerdict(service);
    const native = local.madeBy === undefined || local.natives.size > 0;
    if (native && !verdict.included) return this.#log.remove(key, 'tombstone', nowMs);
    if (!native || !this.#isExported(local, verdict)) {
      return this.#removeService(service.serviceId, 'tombstone', nowMs);
    }
    const accessList = service.accessList && {
      ...service.accessList,
      isOptional: !isRestricted(service, verdict),
    };
    const own = {
      ...service,
      properties: withoutStamp(service.properties),
      ...(accessList && { accessList }),
    };
    const outgoing = serviceWithoutSecrets(verdict.rename?.(own, '') ?? own, verdict.secrets);
    const offeredTo = audienceFor(service, verdict);
    const payload = this.#encode(local, key, encodeService, outgoing);
    if (payload === undefined) return false;
    return this.#log.upsert('service', key, payload, nowMs, { offeredTo });
  }

  /** Peers remove the instances with their service, so it stays as long as some of them may be waited for. */
  #removeService(serviceId: string, proof: RemovalProof, nowMs: number): boolean {
    const log = this.#log;
    const key = serviceRecordKey({ serviceId });
    if (!log.has(key)) return false;
    const prefix = instanceRecordKey({ serviceId, instanceId: '' });
    const isAwaited =
      log.isPartial || log.unconfirmedKeys().some((each) => each.startsWith(prefix));
    if (!isAwaited) return log.remove(key, proof, nowMs);
    log.markUnconfirmed([key]);
    return false;
  }

  #putInstance(local: LocalService, instance: Instance, nowMs: number, since?: Span): boolean {
    const key = instanceRecordKey(instance);
    const verdict = this.#rules.exportVerdict(local.service);
    if (!choiceFor(verdict, instance, local.service).included) {
      return this.#log.remove(key, 'tombstone', nowMs);
    }
    const shared = instanceWithoutSecrets(instance, verdict.secrets);
    const outgoing = rewriteEndpoints(shared, verdict.endpoints);
    const payload = this.#encode(local, key, encodeInstance, outgoing);
    if (payload === undefined) return false;
    const { fromMs, toMs } = since ?? { fromMs: nowMs, toMs: nowMs };
    const spreadMs = since === undefined ? undefined : (toMs - fromMs) / 2;
    const offeredTo = audienceFor(local.service, verdict);
    return this.#log.upsert('instance', key, payload, (fromMs + toMs) / 2, { spreadMs, offeredTo });
  }

  /**
   * Returns `undefined` if no peer could take the record, which must not hold up the others. An earlier record with this
   * key stays, because its instance has not left.
   */
  #encode<Content>(
    { service }: LocalService,
    key: string,
    encode: (content: Content) => Uint8Array,
    content: Content,
  ): Uint8Array | undefined {
    let reason;
    try {
      if (key.length <= maxKeyLength && key.isWellFormed()) {
        const payload = encode(content);
        if (this.#invalid.size > 0) this.#invalid.delete(key);
        return payload;
      }
      reason = because('unexported-id', { limit: maxKeyLength });
    } catch (error) {
      reason = because('unexported-value', { detail: errorMessage(error) });
    }
    this.#invalid.set(key, { name: `${service.app}/${service.name}`, reason });
    return undefined;
  }
}

function audienceFor(service: Service, verdict: RuleVerdict): RuleVerdict['offeredTo'] {
  return isRestricted(service, verdict) ? onlyHeeding(verdict.offeredTo) : verdict.offeredTo;
}
