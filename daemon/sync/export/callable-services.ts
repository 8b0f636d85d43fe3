// The exported services with the addresses at which their instances are registered. It reads the export log, because a
// follower has that as soon as any peer does, while its own view of the registry may be seconds behind.

import { callTarget } from '../../model/calls.ts';
import { decodeInstance, decodeService } from '../../model/record-codec.ts';
import { serviceRecordKey, splitRecordKey, type Position } from '../../model/records.ts';
import type { Instance, Service } from '../../model/service.ts';
import type { LocalView } from '../local/local-view.ts';
import { callableEndpoints, type CallableEndpoint } from '../rules/callable-endpoints.ts';
import { choiceFor, type CompiledRules } from '../rules/rules.ts';
import type { RuleVerdict } from '../rules/verdict.ts';
import type { ExportLog } from './export-log.ts';

export interface ExportedEndpoint extends CallableEndpoint {
  readonly instance: Instance;
  readonly target: string;
}

export interface CallableService {
  /** As it is registered here. */
  readonly service: Service;
  readonly verdict: RuleVerdict;
  readonly endpoints: readonly ExportedEndpoint[];
  /** Of its record. */
  readonly offeredTo: readonly string[] | undefined;
}

export interface Selection {
  readonly rules: CompiledRules;
  /** Whether a service is wanted although its rule allows no calls. */
  isRequested(serviceId: string): boolean;
  /** Set at a follower that has lost its leader. Its registry then knows better which instances are still there. */
  readonly isLogStale: boolean;
}

export class CallableServices {
  readonly #log: ExportLog;
  readonly #view: LocalView;
  readonly #selection: Selection;
  readonly #selected = new Map<string, CallableService>();
  /** The keys of all records, by service id. */
  readonly #keys = new Map<string, Set<string>>();
  #size = 0;
  readonly #dirty = new Set<string>();
  #at: Position | undefined;

  constructor(log: ExportLog, view: LocalView, selection: Selection) {
    this.#log = log;
    this.#view = view;
    this.#selection = selection;
  }

  get all(): readonly CallableService[] {
    return [...this.#selected.values()];
  }

  viewChanged(serviceId: string): void {
    this.#dirty.add(serviceId);
  }

  /** Reads the services that have changed again. Returns whether a selected one is among them. */
  refresh(): boolean {
    this.#followLog();
    let isChanged = false;
    for (const serviceId of this.#dirty) {
      const found = this.#read(serviceId);
      if (found !== undefined) this.#selected.set(serviceId, found);
      if (found !== undefined || this.#selected.delete(serviceId)) isChanged = true;
    }
    this.#dirty.clear();
    return isChanged;
  }

  #followLog(): void {
    const { epoch, revision, size } = this.#log;
    const isCurrent = this.#at?.epoch === epoch && this.#at.revision === revision;
    const entries = isCurrent ? [] : this.#at && this.#log.since(this.#at, Infinity);
    this.#at = { epoch, revision };
    for (const { key } of entries ?? []) this.#index(key);
    // A record of the last run that the registry shows again keeps its revision, so no entry tells of it.
    if (entries !== undefined && this.#size === size) return;
    this.#keys.clear();
    this.#size = 0;
    for (const serviceId of this.#selected.keys()) this.#dirty.add(serviceId);
    for (const { key } of this.#log.records()) this.#index(key);
  }

  #index(key: string): void {
    const { serviceId = '' } = splitRecordKey(key) ?? {};
    const keys = this.#keys.get(serviceId) ?? new Set();
    const before = keys.size;
    if (this.#log.record(key) === undefined) keys.delete(key);
    else keys.add(key);
    this.#size += keys.size - before;
    if (keys.size === 0) this.#keys.delete(serviceId);
    else this.#keys.set(serviceId, keys);
    this.#dirty.add(serviceId);
  }

  #read(serviceId: string): CallableService | undefined {
    const { rules, isLogStale } = this.#selection;
    const record = this.#log.record(serviceRecordKey({ serviceId }));
    const local = this.#view.byId(serviceId);
    if (record === undefined || (local === undefined && mayRename(rules))) return undefined;
    const service = local?.service ?? decodeService(record.payload);
    const verdict = rules.exportVerdict(service);
    const isWanted = verdict.calls !== undefined || this.#selection.isRequested(serviceId);
    if (!verdict.included || !isWanted) return undefined;
    const endpoints = [...(this.#keys.get(serviceId) ?? [])].flatMap((key) => {
      const instanceId = splitRecordKey(key)?.instanceId;
      const payload = this.#log.record(key)?.payload;
      if (instanceId === undefined || payload === undefined) return [];
      const needsView = isLogStale || verdict.endpoints.length > 0;
      const instance = needsView ? local?.natives.get(instanceId) : decodeInstance(payload);
      if (instance === undefined || !choiceFor(verdict, instance, service).included) return [];
      return callableEndpoints(instance).map((each) => ({
        ...each,
        instance,
        target: callTarget(serviceId, instanceId, each.endpoint),
      }));
    });
    return { service, verdict, endpoints, offeredTo: record.offeredTo };
  }
}

/** Whether a record may have another name than the one that rules match. */
function mayRename({ source }: CompiledRules): boolean {
  return (
    source.moves?.formerNames !== undefined ||
    source.export.some(({ rename }) => rename !== undefined)
  );
}
