// Brings native instances from the local registry into the export log, after the export rules. Copies carry a stamp and
// are never exported again, so nothing can echo.

import { errorMessage } from '../../../proto/error-message.ts';
import type { UnexportedService } from '../../model/consumer-view.ts';
import { encodeHealthReason } from '../../model/health-reason.ts';
import { because } from '../../model/reason.ts';
import { encodeInstance, encodeService } from '../../model/record-codec.ts';
import {
  instanceRecordKey,
  maxKeyLength,
  serviceRecordKey,
  splitRecordKey,
} from '../../model/records.ts';
import type { Instance } from '../../model/service.ts';
import { withoutStamp } from '../../model/stamp.ts';
import type { RegistryChange, RegistryCondition, Span } from '../../registry/driver.ts';
import type { LocalService, LocalView } from '../local/local-view.ts';
import { rewriteEndpoints } from '../rules/rewrites.ts';
import { choiceFor, type CompiledRules } from '../rules/rules.ts';
import type { RuleVerdict } from '../rules/verdict.ts';
import { everybody, type ExportLog } from './export-log.ts';

export class Exporter {
  readonly #log: ExportLog;
  readonly #view: LocalView;
  #rules: CompiledRules;
  #condition: RegistryCondition | undefined;
  /** Whether the registry provably kept its content while we were away. */
  #kept = false;
  /** Records whose absence proves nothing nevertheless, because a restored backup may lack them. */
  readonly #uncertain = new Set<string>();
  /** False in a follower: its log is the leader's (`follower-log.ts`). */
  #writes = true;
  /** By the key of the record that could not be made. */
  readonly #invalid = new Map<string, UnexportedService>();

  constructor(log: ExportLog, view: LocalView, rules: CompiledRules) {
    this.#log = log;
    this.#view = view;
    this.#rules = rules;
  }

  /** The services with a record that cannot be sent. */
  get invalid(): readonly UnexportedService[] {
    for (const key of this.#invalid.keys()) if (!this.#isInView(key)) this.#invalid.delete(key);
    return [...new Map(Array.from(this.#invalid.values(), (each) => [each.name, each])).values()];
  }

  /** Loaded records after this revision are newer than the stored continuity markers, which prove nothing about them. */
  markersStoredAt(revision: number): void {
    for (const key of this.#log.unconfirmedKeysAfter(revision)) this.#uncertain.add(key);
  }

  /** Stops writing: from now on the log mirrors the leader's. */
  follow(): void {
    this.#writes = false;
  }

  /** Starts writing after a takeover, and brings the log in line with the view. */
  lead(nowMs: number): void {
    this.#writes = true;
    // We may never have seen what the previous leader exported.
    this.#kept = false;
    this.#putAll(nowMs);
    this.#log.markReady();
    if (this.#condition !== undefined) this.condition(this.#condition, nowMs);
    this.#log.notify();
  }

  /**
   * Ends the time that the newest records of the previous leader had to appear in our view. What the registry does not
   * show by now is missing.
   */
  confirm(newest: ReadonlySet<string>, nowMs: number): void {
    if (!this.#writes) return;
    this.#log.markUnconfirmed([...newest].filter((key) => !this.#isInView(key)));
    if (this.#concludeAbsence(nowMs)) this.#log.notify();
  }

  #isInView(key: string): boolean {
    const { serviceId = '', instanceId } = splitRecordKey(key) ?? {};
    const local = this.#view.byId(serviceId);
    return local !== undefined && (instanceId === undefined || local.natives.has(instanceId));
  }

  /** Brings a change that the view already shows into the log. */
  changed(change: RegistryChange): void {
    if (!this.#writes) return;
    const nowMs = change.seenAtMs;
    this.#kept ||= change.kept === true;
    for (const key of change.doubted ?? []) this.#uncertain.add(`i/${key}`);
    let wrote = false;
    for (const serviceId of this.#servicesOf(change)) {
      const local = this.#view.byId(serviceId);
      if (local !== undefined) wrote = this.#putService(local, nowMs) || wrote;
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
      if (local !== undefined && this.#rules.readServices) {
        wrote = this.#putInstances(local, nowMs) || wrote;
      }
    }
    for (const ref of change.removedInstances) {
      wrote =
        this.#log.remove(instanceRecordKey(ref), ref.proof, nowMs, { deregistered: true }) || wrote;
    }
    for (const ref of change.removedServices) {
      wrote = this.#log.remove(serviceRecordKey(ref), ref.proof, nowMs) || wrote;
    }
    if (!this.#log.ready) {
      this.#log.markReady();
      wrote = true;
    }
    wrote = this.#concludeAbsence(nowMs) || wrote;
    this.#noteWithheld();
    if (wrote) this.#log.notify();
  }

  /** Derives the health of the export from the registry's condition. */
  condition(condition: RegistryCondition, nowMs: number): void {
    this.#condition = condition;
    if (!this.#writes) return;
    const changed = this.#log.setHealth(
      condition.state === 'answering'
        ? { state: 'healthy', reason: '' }
        : { state: 'unknown', reason: encodeHealthReason(condition.reason, condition.detail) },
    );
    const wrote = this.#concludeAbsence(nowMs);
    if (changed || wrote) this.#log.notify();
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

  /**
   * Removes the keys that the last process exported and the registry no longer shows. If the registry has kept its
   * content since then, these instances have really left. Otherwise nobody knows, and the removal only claims absence.
   */
  #concludeAbsence(nowMs: number): boolean {
    if (!this.#log.ready || this.#condition?.state !== 'answering') return false;
    const unconfirmed = this.#log.unconfirmedKeys();
    for (const key of unconfirmed) {
      const isProven = this.#kept && !this.#uncertain.has(key);
      this.#log.remove(key, isProven ? 'tombstone' : 'absence', nowMs, {
        offeredTo: this.#audienceOf(key),
        deregistered: true,
      });
    }
    this.#uncertain.clear();
    return unconfirmed.length > 0;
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
    if (!native || !this.#isExported(local, verdict)) {
      return this.#log.remove(key, 'tombstone', nowMs);
    }
    const own = { ...service, properties: withoutStamp(service.properties) };
    const outgoing = verdict.rename?.(own, '') ?? own;
    const { offeredTo } = verdict;
    const payload = this.#encode(local, key, encodeService, outgoing);
    if (payload === undefined) return false;
    return this.#log.upsert('service', key, payload, nowMs, { offeredTo });
  }

  #putInstance(local: LocalService, instance: Instance, nowMs: number, since?: Span): boolean {
    const key = instanceRecordKey(instance);
    const verdict = this.#rules.exportVerdict(local.service);
    if (!choiceFor(verdict, instance, local.service).included) {
      return this.#log.remove(key, 'tombstone', nowMs);
    }
    const outgoing = rewriteEndpoints(instance, verdict.endpoints, verdict.level);
    const payload = this.#encode(local, key, encodeInstance, outgoing);
    if (payload === undefined) return false;
    const { fromMs, toMs } = since ?? { fromMs: nowMs, toMs: nowMs };
    const spreadMs = since === undefined ? undefined : (toMs - fromMs) / 2;
    const { offeredTo } = verdict;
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
