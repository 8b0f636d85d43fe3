// The steps that `syncer explain` lists: which records an instance or a service came from or went to, and what the
// registry made of them.

import type { ExplainStep } from '../../../proto/gen/syncer/control/v1/control.ts';
import { because, namingSites, type Reason } from '../../model/reason.ts';
import { instanceRecordKey, serviceRecordKey } from '../../model/records.ts';
import { serviceKeyText, serviceTitle, type Service } from '../../model/service.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import { copyJobKey } from '../apply/writer.ts';
import type { ExportLog } from '../export/export-log.ts';
import type { LocalService } from '../local/local-view.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import { copyOf } from '../plan/derived-copies.ts';
import type { Contribution } from '../plan/desired.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import { audienceOf } from '../rules/audience.ts';
import { choiceFor } from '../rules/rules.ts';
import type { Choice } from '../rules/verdict.ts';
import type { InstanceRow, Queries } from '../types.ts';

interface Sources {
  readonly state: SyncState;
  readonly plans: Plans;
  readonly log: ExportLog;
  readonly driver: Pick<RegistryDriver, 'losses'>;
}

/** How many reasons of a kind are listed for a service. */
const maxReasons = 20;
/** Longer values are truncated. */
const maxValueLength = 200;

export function createSteps(
  sources: Sources,
): Pick<Queries, 'instanceSteps' | 'serviceSteps' | 'refusedSteps'> {
  const { state } = sources;
  return {
    instanceSteps(row) {
      const home = row.state === 'native' ? state.view.byId(row.originServiceId) : undefined;
      return home === undefined ? copySteps(sources, row) : nativeSteps(sources, row, home.service);
    },
    serviceSteps: (isMeant) => [
      ...[...state.view.services()]
        .filter(({ service }) => isMeant(service, service.serviceId))
        .flatMap((local) => localSteps(sources, local)),
      ...[...state.desired.keys()]
        .flatMap((keyText) => [...state.desired.contributions(keyText)])
        .filter(({ service, source: { record, serviceId } }) =>
          [service, record?.service ?? service].some((key) => isMeant(key, serviceId)),
        )
        .flatMap((each) => [importStep(each), ...rejectionSteps(sources, each)]),
    ],
    refusedSteps: (id) =>
      [...state.peers.all.values()].flatMap(({ cluster, refused }) =>
        [...refused]
          .filter(([record]) => record.endsWith(`/${id}`))
          .map(([record, detail]) =>
            step('refused', because('record-refused', { record, cluster, detail })),
          ),
      ),
  };
}

function nativeSteps(sources: Sources, { instance }: InstanceRow, service: Service): ExplainStep[] {
  const choice = choiceFor(sources.state.rules.exportVerdict(service), instance, service);
  const key = instanceRecordKey(instance);
  const isMissing = choice.included && sources.log.record(key) === undefined;
  return [
    step('native', because('native', { service: serviceTitle(service) })),
    ...exportSteps(sources, service, key, choice),
    ...(isMissing ? [step('not-exported', because('not-in-log'))] : []),
  ];
}

function copySteps(sources: Sources, row: InstanceRow): ExplainStep[] {
  const { state } = sources;
  const { originCluster: cluster, originServiceId: serviceId, originInstanceId: instanceId } = row;
  const peer = state.peers.all.get(cluster);
  const source = peer?.service(serviceId);
  const record = source?.instances.get(instanceId);
  const removal = peer?.removal(instanceRecordKey({ serviceId, instanceId }));
  const contribution = source && state.desired.contributionOf(source);
  const steps: ExplainStep[] = [];
  if (record !== undefined) {
    const { revision, originTimeMs } = record;
    steps.push(step('received', because('received', { revision, cluster }), originTimeMs));
  } else if (removal === undefined) steps.push(step('stamped', because('stamped', { cluster })));
  else {
    const { proof, revision, atMs } = removal;
    const text = because(proof === 'tombstone' ? 'told-gone' : 'absent-at', { cluster, revision });
    steps.push(step('removed-at-origin', text, atMs));
  }
  if (contribution !== undefined) steps.push(importStep(contribution));
  const hasCopy = contribution !== undefined && record !== undefined && row.state !== 'left-out';
  const differences = [
    ...(hasCopy ? lossSteps(sources, contribution, record) : []),
    ...(row.view?.differences ?? []).map(({ kind, reason }) => step(kind, reason)),
  ];
  steps.push(...differences);
  const link = peer?.reportedLeftMs === undefined ? peer?.streamState : 'left';
  if (peer !== undefined && link !== 'connected') {
    const values = { cluster, state: link ?? '', detail: peer.linkReason || 'none' };
    steps.push(step('peer', because('peer-away', values)));
  }
  const equal = because(differences.length === 0 ? 'copy-in-sync' : 'copy-equals-rest');
  steps.push(step(row.state, row.stateReason ?? equal));
  if (row.leaseUntilMs !== undefined)
    steps.push(step('lease', because('lease-end'), row.leaseUntilMs));
  if (row.expiresAtMs !== undefined)
    steps.push(step('expires', because('policy-end'), row.expiresAtMs));
  return steps;
}

function localSteps(sources: Sources, local: LocalService): ExplainStep[] {
  const { state, plans } = sources;
  const { service, keyText, madeBy, natives, copies } = local;
  const title = serviceTitle(service);
  const rejection = plans.rejection(keyText);
  const leftOut = plans.of(keyText)?.plan.desired.leftOut.slice(0, maxReasons) ?? [];
  return [
    madeBy === undefined
      ? step('native', because('service-native', { service: title }))
      : step('made', because('service-made', { service: title, cluster: madeBy })),
    step('instances', because('instances-here', { natives: natives.size, copies: copies.size })),
    ...exportSteps(sources, service, serviceRecordKey(service), state.rules.exportVerdict(service)),
    ...(rejection === undefined ? [] : [step('failed', rejection)]),
    ...leftOut.map(({ reason }) => step('left-out', reason)),
  ];
}

/** `key` is that of the record in the export log. */
function exportSteps(
  { state, log }: Sources,
  service: Service,
  key: string,
  { included, ruleName: rule }: Choice,
): ExplainStep[] {
  if (!included) return [step('export-rule', because('export-excluded', { rule }))];
  const { rename, offeredTo } = state.rules.exportVerdict(service);
  const place = serviceTitle(rename?.(service, '') ?? service);
  const isRenamed = place !== serviceTitle(service);
  const steps = isRenamed ? [step('export-rule', because('export-renamed', { rule, place }))] : [];
  const record = log.record(key);
  if (record === undefined) return steps;
  const { to, except } = audienceOf(offeredTo);
  const values = { revision: record.revision, epoch: log.epoch };
  const limits = { rule, sites: to?.join(', ') ?? 'all', except: except.join(', ') || 'none' };
  const text =
    offeredTo === undefined
      ? because('exported', values)
      : because('exported-to', { ...values, ...limits });
  return [...steps, step('exported', text, record.originTimeMs), ...pauseSteps(state)];
}

function pauseSteps({ peers: { pauses } }: Sources['state']): ExplainStep[] {
  const sites = namingSites(pauses.withoutExport);
  return sites === undefined ? [] : [step('peer', because('export-paused', sites))];
}

function importStep({ peer: { cluster }, source, service, verdict }: Contribution): ExplainStep {
  const { included, ruleName: rule } = verdict;
  const id = source.serviceId;
  if (!included) return step('import-rule', because('import-excluded', { cluster, id, rule }));
  const values = { cluster, id, place: serviceTitle(service) };
  if (source.instances.size === 0) return step('import', because('import-empty', values));
  const origin = source.record?.service ?? service;
  if (serviceKeyText(origin) !== serviceKeyText(service)) {
    const name = serviceTitle(origin);
    return step('import', because('import-renamed', { ...values, name, rule }));
  }
  return step(
    'import',
    rule === '' ? because('import', values) : because('import-by-rule', { ...values, rule }),
  );
}

function rejectionSteps({ state, plans }: Sources, contribution: Contribution): ExplainStep[] {
  if (!plans.hasRejections) return [];
  const { keyText, source } = contribution;
  const copies = Array.from(source.instances.values(), (instance) =>
    copyJobKey(keyText, state.desired.copyId(contribution, instance)),
  );
  // A service that exists here reports its own rejection.
  const jobs = state.view.byKey(keyText) === undefined ? [keyText, ...copies] : copies;
  const reasons = jobs.flatMap((job) => plans.rejection(job) ?? []);
  return reasons.slice(0, maxReasons).map((reason) => step('failed', reason));
}

/** Returns what the copy lacks because this kind of registry has no field for it. */
function lossSteps(
  { driver, state }: Sources,
  contribution: Contribution,
  source: PeerInstance,
): ExplainStep[] {
  const { keyText, service, peer } = contribution;
  const written = { quarantined: false, epoch: 0, localServiceId: '' };
  const local = state.view.byKey(keyText);
  // Nothing is written to a native service, so nothing of the service can be lost there.
  const isNative = local !== undefined && local.madeBy === undefined;
  return driver
    .losses(copyOf(contribution, originalOf(source), written), service)
    .filter(({ of }) => of === 'instance' || !isNative)
    .map(({ of, field, value: whole }) => {
      const value = whole.length > maxValueLength ? `${whole.slice(0, maxValueLength)}…` : whole;
      return step('lost', because(`lost-of-${of}`, { field, value, cluster: peer.cluster }));
    });
}

function step(code: string, text: Reason, timeMs?: number): ExplainStep {
  return { timeMs, code, text };
}
