// Answers "why is this here, or why not?": what happened to a service or an instance, step by step, with the recorded
// decisions about it.

import { because, type Reason } from '../../model/reason.ts';
import { instanceRecordKey, serviceRecordKey } from '../../model/records.ts';
import { serviceTitle, type Service } from '../../model/service.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import type { AuditEntry, AuditLog } from '../../store/ports.ts';
import { copyJobKey } from '../apply/writer.ts';
import type { ExportLog } from '../export/export-log.ts';
import type { LocalService } from '../local/local-view.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import type { PeerState } from '../peers/peer-state.ts';
import { copyOf, formerName, type Contribution } from '../plan/desired.ts';
import { copyInstanceId } from '../rules/copy.ts';
import { choiceFor, type RuleVerdict } from '../rules/rules.ts';
import type { ExplainStep, Explanation, InstanceRow } from '../types.ts';
import { instanceRows, type RowSources } from './rows.ts';

export interface ExplainSources extends RowSources {
  readonly driver: Pick<RegistryDriver, 'losses'>;
  readonly log: ExportLog;
  readonly audit: AuditLog;
}

/** How many rows an answer explains; further ones are only counted. */
const maxRows = 20;
const maxHistory = 50;
/** Longer values are cut off. */
const longestValue = 200;

/** Explains an instance (its id here or at its origin) or a service (id, name, or whole key). */
export async function explain(sources: ExplainSources, subject: string): Promise<Explanation> {
  const rows: InstanceRow[] = [];
  let more = 0;
  for (const row of instanceRows(sources, {})) {
    const { instance, originInstanceId } = row;
    if (instance.instanceId !== subject && originInstanceId !== subject) continue;
    if (rows.length < maxRows) rows.push(row);
    else more++;
  }
  const first = rows[0];
  if (first !== undefined) {
    const steps = rows.flatMap((row) => instanceSteps(sources, row));
    if (more > 0) steps.push(step('more', because('more-of-id', { count: more })));
    const verdict = verdictOf(rows);
    const history = await historyOf(sources.audit, { instance: first.instance.instanceId });
    return { subject, found: 'instance', verdict, steps, history };
  }
  const refused = [...sources.state.peers.all.values()].flatMap((peer) =>
    [...peer.refused]
      .filter(([key]) => key.endsWith(`/${subject}`))
      .map(([key, detail]) =>
        step('refused', because('record-refused', { record: key, cluster: peer.cluster, detail })),
      ),
  );
  const services = [...sources.state.view.services()].filter((local) =>
    namesService(local, subject),
  );
  const contributions = contributionsTo(sources, subject);
  if (services.length > 0 || contributions.length > 0) {
    const steps = [
      ...services.flatMap((local) => localServiceSteps(sources, local)),
      ...contributions.map(contributionStep),
      ...contributions.flatMap((each) => refusalSteps(sources, each)).slice(0, maxRows),
      ...refused,
    ];
    const name = services[0]?.service.name ?? contributions[0]?.service.name ?? subject;
    const history = await historyOf(sources.audit, { service: name });
    const verdict = because('verdict-service', {
      natives: services.filter(({ madeBy }) => madeBy === undefined).length,
      copies: contributions.length,
    });
    return { subject, found: 'service', verdict: [verdict], steps, history };
  }
  const history = await historyOf(sources.audit, { instance: subject });
  const verdict = because(refused.length > 0 ? 'verdict-refused' : 'verdict-nothing');
  return { subject, found: 'nothing', verdict: [verdict], steps: refused, history };
}

function instanceSteps(sources: ExplainSources, row: InstanceRow): ExplainStep[] {
  return row.state === 'native' ? nativeSteps(sources, row) : foreignSteps(sources, row);
}

function nativeSteps(sources: ExplainSources, row: InstanceRow): ExplainStep[] {
  const { key, instance } = row;
  const steps = [step('native', because('native', { service: serviceTitle(key) }))];
  const record = sources.log.record(instanceRecordKey(instance));
  const service = sources.state.view.byId(instance.serviceId)?.service;
  const onService = sources.state.rules.exportVerdict(service ?? key);
  const { included, ruleName } = choiceFor(onService, instance, service ?? key);
  const verdict = { ...onService, included, ruleName };
  if (service !== undefined) steps.push(...exportRuleSteps(service, verdict));
  if (!verdict.included) return steps;
  if (record !== undefined) {
    steps.push(step('exported', exportText(sources.log, record.revision), record.originTimeMs));
  } else steps.push(step('not-exported', because('not-in-log')));
  return steps;
}

function foreignSteps(sources: ExplainSources, row: InstanceRow): ExplainStep[] {
  const { originCluster, originServiceId, originInstanceId } = row;
  const peer = sources.state.peers.all.get(originCluster);
  const source = peer?.service(originServiceId);
  const record = source?.instances.get(originInstanceId);
  const steps: ExplainStep[] = [];
  if (record === undefined) {
    const removal = peer?.removal(
      instanceRecordKey({ serviceId: originServiceId, instanceId: originInstanceId }),
    );
    steps.push(
      removal === undefined
        ? step('stamped', because('stamped', { cluster: originCluster }))
        : step('removed-at-origin', removalText(originCluster, removal), removal.atMs),
    );
  } else {
    steps.push(
      step(
        'received',
        because('received', { revision: record.revision, cluster: originCluster }),
        record.originTimeMs,
      ),
    );
  }
  const contribution =
    source === undefined ? undefined : sources.state.desired.contributionOf(source);
  if (contribution !== undefined) steps.push(contributionStep(contribution));
  const losses =
    contribution === undefined || record === undefined || row.state === 'left-out'
      ? []
      : lossSteps(sources, contribution, record);
  steps.push(...losses);
  if (peer !== undefined && peer.linkState !== 'connected') {
    steps.push(step('peer', linkText(peer)));
  }
  const equal = because(losses.length === 0 ? 'copy-in-sync' : 'copy-equals-rest');
  steps.push(step(row.state, row.stateReason ?? equal));
  if (row.leaseUntilMs !== undefined) {
    steps.push(step('lease', because('lease-end'), row.leaseUntilMs));
  }
  if (row.expiresAtMs !== undefined) {
    steps.push(step('expires', because('policy-end'), row.expiresAtMs));
  }
  return steps;
}

function localServiceSteps(sources: ExplainSources, local: LocalService): ExplainStep[] {
  const { service, madeBy, natives, copies, keyText } = local;
  const title = serviceTitle(service);
  const steps = [
    madeBy === undefined
      ? step('native', because('service-native', { service: title }))
      : step('made', because('service-made', { service: title, cluster: madeBy })),
    step('instances', because('instances-here', { natives: natives.size, copies: copies.size })),
  ];
  const record = sources.log.record(serviceRecordKey(service));
  const verdict = sources.state.rules.exportVerdict(service);
  steps.push(...exportRuleSteps(service, verdict));
  if (verdict.included && record !== undefined) {
    steps.push(step('exported', exportText(sources.log, record.revision), record.originTimeMs));
  }
  const refusal = sources.plans.rejection(keyText);
  if (refusal !== undefined) steps.push(step('failed', refusal));
  for (const { reason } of sources.plans.of(keyText)?.plan.desired.leftOut ?? []) {
    if (steps.length >= maxRows) break;
    steps.push(step('left-out', reason));
  }
  return steps;
}

/** What an export rule does to a service: excludes or renames it. */
function exportRuleSteps(service: Service, verdict: RuleVerdict): readonly ExplainStep[] {
  const { included, ruleName: rule, rename } = verdict;
  if (!included) return [step('export-rule', because('export-excluded', { rule }))];
  const place = serviceTitle(rename?.(service, '') ?? service);
  if (place === serviceTitle(service)) return [];
  return [step('export-rule', because('export-renamed', { rule, place }))];
}

function contributionStep(contribution: Contribution): ExplainStep {
  const { peer, source, verdict, service } = contribution;
  const from = { cluster: peer.cluster, id: source.serviceId };
  const { included, ruleName: rule } = verdict;
  if (!included) return step('import-rule', because('import-excluded', { ...from, rule }));
  const there = { ...from, place: serviceTitle(service) };
  if (source.instances.size === 0) return step('import', because('import-empty', there));
  const name = formerName(contribution);
  if (name !== undefined) {
    return step('import', because('import-renamed', { ...there, name, rule }));
  }
  return step(
    'import',
    rule === '' ? because('import', there) : because('import-by-rule', { ...there, rule }),
  );
}

/** What the registry refused of a peer's service, and why. */
function refusalSteps(
  { plans, state }: ExplainSources,
  { keyText, peer, source }: Contribution,
): readonly ExplainStep[] {
  const { serviceId } = source;
  const copies = [...source.instances.keys()].map((instanceId) =>
    copyJobKey(keyText, copyInstanceId({ cluster: peer.cluster, serviceId, instanceId })),
  );
  // If the service is here, its own steps include this.
  const jobs = state.view.byKey(keyText) === undefined ? [keyText, ...copies] : copies;
  return jobs.flatMap((job) => {
    const reason = plans.rejection(job);
    return reason === undefined ? [] : [step('failed', reason)];
  });
}

/** What the copy lacks because this kind of registry has no field for it. We write nothing to a native service. */
function lossSteps(
  { driver, state }: ExplainSources,
  contribution: Contribution,
  source: PeerInstance,
): readonly ExplainStep[] {
  const { service, keyText, peer } = contribution;
  const blank = { quarantined: false, epoch: 0, localServiceId: '' };
  const losses = driver.losses(copyOf(contribution, originalOf(source), blank), service);
  const local = state.view.byKey(keyText);
  const ours = local === undefined || local.madeBy !== undefined;
  return losses
    .filter(({ of }) => of === 'instance' || ours)
    .map(({ of, field, value: whole }) => {
      const value = whole.length > longestValue ? `${whole.slice(0, longestValue)}…` : whole;
      return step('lost', because(`lost-of-${of}`, { field, value, cluster: peer.cluster }));
    });
}

function contributionsTo(sources: ExplainSources, subject: string): readonly Contribution[] {
  const found: Contribution[] = [];
  for (const keyText of sources.state.desired.keys()) {
    for (const contribution of sources.state.desired.contributions(keyText)) {
      const { service, source } = contribution;
      const names = [service.name, source.record?.service.name, source.serviceId, keyText];
      if (names.includes(subject)) found.push(contribution);
    }
  }
  return found;
}

function namesService({ service, keyText }: LocalService, subject: string): boolean {
  return [service.name, service.serviceId, keyText].includes(subject);
}

function verdictOf(rows: readonly InstanceRow[]): readonly Reason[] {
  return rows.flatMap(({ state, stateReason, originCluster: cluster }) => {
    if (state === 'native') return [because('verdict-native')];
    const said = because(`verdict-${state}`, { cluster });
    return stateReason === undefined ? [said] : [said, stateReason];
  });
}

function exportText({ epoch }: ExportLog, revision: number): Reason {
  return because('exported', { revision, epoch });
}

function removalText(
  cluster: string,
  { proof, revision }: NonNullable<ReturnType<PeerState['removal']>>,
): Reason {
  return because(proof === 'tombstone' ? 'told-gone' : 'absent-at', { cluster, revision });
}

function linkText({ cluster, linkState: state, linkReason }: PeerState): Reason {
  return because('peer-away', { cluster, state, detail: linkReason === '' ? 'none' : linkReason });
}

function historyOf(
  audit: AuditLog,
  filter: { readonly service?: string; readonly instance?: string },
): Promise<readonly AuditEntry[]> {
  return audit.read({ ...filter, limit: maxHistory });
}

function step(code: string, text: Reason, timeMs?: number): ExplainStep {
  return { timeMs, code, text };
}
