// Gathers the facts for `explain`, and adds what only the engine knows: which records an instance or a service came
// from or went to, and what the registry made of them.

import type { Reason } from '../../model/reason.ts';
import { instanceRecordKey, serviceRecordKey, type ExportRecord } from '../../model/records.ts';
import { serviceKeyText, type Service, type ServiceKey } from '../../model/service.ts';
import type { Loss, RegistryDriver } from '../../registry/driver.ts';
import type { AuditLog } from '../../store/ports.ts';
import { copyJobKey } from '../apply/writer.ts';
import type { ExportLog } from '../export/export-log.ts';
import type { LocalService } from '../local/local-view.ts';
import { originalOf, type PeerInstance, type PeerRemoval } from '../peers/peer-records.ts';
import { copyOf } from '../plan/derived-copies.ts';
import type { Contribution } from '../plan/desired.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import { namesOf } from '../rules/dubbo-names.ts';
import { choiceFor } from '../rules/rules.ts';
import type { Choice } from '../rules/verdict.ts';
import type { InstanceRow, KnownService } from '../types.ts';
import { presentFacts, withDecisions, type SubjectFacts, type FactSource } from './facts.ts';

export interface ProvenanceSources {
  readonly engine: FactSource;
  readonly state: SyncState;
  readonly plans: Plans;
  readonly log: ExportLog;
  readonly driver: Pick<RegistryDriver, 'losses'>;
  readonly audit: Pick<AuditLog, 'read'>;
}

type RecordVersion = Pick<ExportRecord, 'revision' | 'originTimeMs'>;

/** What the export rules decided, and the record in the export log. */
export interface ExportProvenance extends Choice {
  readonly exportedAs: ServiceKey;
  /** Set if a rule offers the service to some sites only. */
  readonly offeredTo?: readonly string[] | undefined;
  readonly epoch: string;
  readonly record: RecordVersion | undefined;
}

export type InstanceProvenance = { readonly row: InstanceRow } & (
  | { readonly type: 'native'; readonly export: ExportProvenance }
  | {
      readonly type: 'copy';
      /** Missing if its origin does not export it now. */
      readonly record: RecordVersion | undefined;
      readonly removal: PeerRemoval | undefined;
      /** What the copy lacks because this kind of registry has no field for it. */
      readonly losses: readonly Loss[];
    }
);

export interface ServiceProvenance {
  readonly local: LocalService;
  readonly export: ExportProvenance;
  /** Why the registry rejected its last write. */
  readonly rejection: Reason | undefined;
  /** Why instances of peers get no copy in it. */
  readonly leftOut: readonly Reason[];
}

export interface ExplainFacts extends SubjectFacts {
  readonly subject: string;
  /** Of the first `maxItems` instances. */
  readonly instanceProvenance: readonly InstanceProvenance[];
  /** If no instance has the subject as its id: the services with that name or id, here and at peers. */
  readonly localServices: readonly ServiceProvenance[];
  readonly imports: readonly KnownService[];
  /** Why the registry rejected writes for these imports. */
  readonly rejections: readonly Reason[];
  /** Records of peers with that id that were invalid. */
  readonly invalidRecords: readonly {
    readonly record: string;
    readonly cluster: string;
    readonly detail: string;
  }[];
}

/** How many items of a kind an explanation lists. */
export const maxItems = 20;
const maxHistory = 50;

/** The subject is an instance (its id here or at its origin) or a service (id, name, or full key). */
export async function gatherExplainFacts(
  sources: ProvenanceSources,
  subject: string,
): Promise<ExplainFacts> {
  const { engine, state } = sources;
  const present = presentFacts(engine, () => instancesWithId(engine, subject));
  const [first] = present.instances;
  const isNamed = (key: ServiceKey, ...ids: readonly (string | undefined)[]): boolean =>
    first === undefined && [...namesOf(key), serviceKeyText(key), ...ids].includes(subject);
  const locals = [...state.view.services()].filter(({ service }) =>
    isNamed(service, service.serviceId),
  );
  const imports = present.services.filter(
    (each) =>
      each.cluster !== present.cluster &&
      isNamed(each, each.originServiceId, ...namesOf(each.origin)),
  );
  const provenance = {
    subject,
    instanceProvenance: present.instances.slice(0, maxItems).map((row) => ofInstance(sources, row)),
    localServices: locals.map((local) => ofService(sources, local)),
    imports,
    rejections: imports.flatMap((each) => rejectionsOf(sources, each)).slice(0, maxItems),
    invalidRecords: [...state.peers.all.values()].flatMap(({ cluster, refused }) =>
      [...refused].flatMap(([record, detail]) =>
        record.endsWith(`/${subject}`) ? { record, cluster, detail } : [],
      ),
    ),
  };
  const service = locals[0]?.service.name ?? imports[0]?.name;
  const about =
    service === undefined ? { instance: first?.instance.instanceId ?? subject } : { service };
  const facts = await withDecisions(present, sources.audit, [{ ...about, limit: maxHistory }]);
  return { ...facts, ...provenance };
}

function instancesWithId(engine: FactSource, id: string): readonly InstanceRow[] {
  const rows: InstanceRow[] = [];
  for (const row of engine.instances({})) {
    if (row.originInstanceId === id || row.instance.instanceId === id) rows.push(row);
  }
  return rows;
}

function ofInstance(sources: ProvenanceSources, row: InstanceRow): InstanceProvenance {
  const { state } = sources;
  const { originServiceId: serviceId, originInstanceId: instanceId } = row;
  const key = instanceRecordKey({ serviceId, instanceId });
  const service = row.state === 'native' ? state.view.byId(serviceId)?.service : undefined;
  if (service !== undefined) {
    const choice = choiceFor(state.rules.exportVerdict(service), row.instance, service);
    return { type: 'native', row, export: ofExport(sources, service, key, choice) };
  }
  const peer = state.peers.all.get(row.originCluster);
  const record = peer?.service(serviceId)?.instances.get(instanceId);
  const contribution = contributionOf(state, row.originCluster, serviceId);
  const hasCopy = contribution !== undefined && record !== undefined && row.state !== 'left-out';
  const losses = hasCopy ? lossesOf(sources, contribution, record) : [];
  return { type: 'copy', row, record, removal: peer?.removal(key), losses };
}

function ofService(sources: ProvenanceSources, local: LocalService): ServiceProvenance {
  const { state, plans } = sources;
  const { service, keyText } = local;
  const leftOut = plans.of(keyText)?.plan.desired.leftOut ?? [];
  return {
    local,
    export: ofExport(
      sources,
      service,
      serviceRecordKey(service),
      state.rules.exportVerdict(service),
    ),
    rejection: plans.rejection(keyText),
    leftOut: leftOut.slice(0, maxItems).map(({ reason }) => reason),
  };
}

function ofExport(
  { state, log }: ProvenanceSources,
  service: Service,
  key: string,
  { included, ruleName }: Choice,
): ExportProvenance {
  const { rename, offeredTo } = state.rules.exportVerdict(service);
  const exportedAs = rename?.(service, '') ?? service;
  return { included, ruleName, exportedAs, offeredTo, epoch: log.epoch, record: log.record(key) };
}

function rejectionsOf(
  { state, plans }: ProvenanceSources,
  { cluster, originServiceId: serviceId = '' }: KnownService,
): readonly Reason[] {
  const contribution = contributionOf(state, cluster, serviceId);
  if (contribution === undefined) return [];
  const { keyText, source } = contribution;
  const copies = [...source.instances.values()].map((instance) =>
    copyJobKey(keyText, state.desired.copyId(contribution, instance)),
  );
  // A service that exists here reports its own rejection.
  const jobs = state.view.byKey(keyText) === undefined ? [keyText, ...copies] : copies;
  return jobs.flatMap((job) => plans.rejection(job) ?? []);
}

function lossesOf(
  { driver, state }: ProvenanceSources,
  contribution: Contribution,
  source: PeerInstance,
): readonly Loss[] {
  const copy = copyOf(contribution, originalOf(source), {
    quarantined: false,
    epoch: 0,
    localServiceId: '',
  });
  const local = state.view.byKey(contribution.keyText);
  // Nothing is written to a native service, so nothing of the service can be lost there.
  const isNative = local !== undefined && local.madeBy === undefined;
  return driver
    .losses(copy, contribution.service)
    .filter(({ of }) => of === 'instance' || !isNative);
}

function contributionOf(
  state: SyncState,
  site: string,
  serviceId: string,
): Contribution | undefined {
  const source = state.peers.all.get(site)?.service(serviceId);
  return source && state.desired.contributionOf(source);
}
