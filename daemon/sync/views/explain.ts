// Presents the facts as `syncer explain` shows them: what happened to a service or an instance, step by step. Pure.

import { because, type Reason } from '../../model/reason.ts';
import { serviceKeyText, serviceTitle, type ServiceKey } from '../../model/service.ts';
import type { Loss } from '../../registry/driver.ts';
import { audienceOf } from '../rules/audience.ts';
import type { ExplainStep, Explanation, InstanceRow, KnownService } from '../types.ts';
import {
  maxItems,
  type ExplainFacts,
  type ExportProvenance,
  type InstanceProvenance,
  type ServiceProvenance,
} from './provenance.ts';

/** Longer values are truncated. */
const maxValueLength = 200;

type CopyProvenance = Extract<InstanceProvenance, { type: 'copy' }>;

export function explain(facts: ExplainFacts): Explanation {
  const { subject, instanceProvenance, localServices, imports, decisions: history } = facts;
  if (instanceProvenance.length > 0) {
    const steps = instanceProvenance.flatMap((each) =>
      each.type === 'native' ? nativeSteps(each.row, each.export) : copySteps(facts, each),
    );
    const count = facts.instances.length - instanceProvenance.length;
    if (count > 0) steps.push(step('more', because('more-of-id', { count })));
    const verdict = instanceProvenance.flatMap(({ row }) => explainRow(row));
    return { subject, found: 'instance', verdict, steps, history };
  }
  const invalid = facts.invalidRecords.map((record) =>
    step('refused', because('record-refused', record)),
  );
  if (localServices.length + imports.length === 0) {
    const verdict = because(invalid.length > 0 ? 'verdict-refused' : 'verdict-nothing');
    return { subject, found: 'nothing', verdict: [verdict], steps: invalid, history };
  }
  const steps = [
    ...localServices.flatMap(serviceSteps),
    ...imports.map(importStep),
    ...facts.rejections.map((reason) => step('failed', reason)),
    ...invalid,
  ];
  const natives = localServices.filter(({ local }) => local.madeBy === undefined).length;
  const verdict = because('verdict-service', { natives, copies: imports.length });
  return { subject, found: 'service', verdict: [verdict], steps, history };
}

function explainRow(row: InstanceRow): readonly Reason[] {
  const { state, stateReason, originCluster: site } = row;
  if (state === 'native') return [because('verdict-native')];
  const verdict = because(`verdict-${state}`, { cluster: site });
  const differences = row.view?.differences.map(({ reason }) => reason) ?? [];
  return [verdict, ...(stateReason === undefined ? [] : [stateReason]), ...differences];
}

function nativeSteps({ key }: InstanceRow, exported: ExportProvenance): readonly ExplainStep[] {
  const steps = [
    step('native', because('native', { service: serviceTitle(key) })),
    ...exportSteps(key, exported),
  ];
  if (exported.included && exported.record === undefined)
    steps.push(step('not-exported', because('not-in-log')));
  return steps;
}

function copySteps(
  { services, sites }: ExplainFacts,
  provenance: CopyProvenance,
): readonly ExplainStep[] {
  const { row, losses } = provenance;
  const { originCluster: siteName } = row;
  const steps = [originStep(provenance)];
  const imported = services.find(
    (each) => each.cluster === siteName && each.originServiceId === row.originServiceId,
  );
  if (imported !== undefined) steps.push(importStep(imported));
  steps.push(...losses.map((loss) => lossStep(loss, siteName)));
  const differences = row.view?.differences ?? [];
  steps.push(...differences.map(({ kind, reason }) => step(kind, reason)));
  const site = sites.find((each) => each.cluster === siteName);
  if (site !== undefined && site.link !== 'connected') {
    const detail = site.linkReason === '' ? 'none' : site.linkReason;
    steps.push(step('peer', because('peer-away', { cluster: siteName, state: site.link, detail })));
  }
  const equal = because(
    losses.length + differences.length === 0 ? 'copy-in-sync' : 'copy-equals-rest',
  );
  steps.push(step(row.state, row.stateReason ?? equal));
  if (row.leaseUntilMs !== undefined)
    steps.push(step('lease', because('lease-end'), row.leaseUntilMs));
  if (row.expiresAtMs !== undefined)
    steps.push(step('expires', because('policy-end'), row.expiresAtMs));
  return steps;
}

function originStep({
  row: { originCluster: site },
  record,
  removal,
}: CopyProvenance): ExplainStep {
  if (record !== undefined) {
    return step(
      'received',
      because('received', { revision: record.revision, cluster: site }),
      record.originTimeMs,
    );
  }
  if (removal === undefined) return step('stamped', because('stamped', { cluster: site }));
  const { proof, revision, atMs } = removal;
  const reason = because(proof === 'tombstone' ? 'told-gone' : 'absent-at', {
    cluster: site,
    revision,
  });
  return step('removed-at-origin', reason, atMs);
}

function serviceSteps(provenance: ServiceProvenance): readonly ExplainStep[] {
  const { service, madeBy, natives, copies } = provenance.local;
  const title = serviceTitle(service);
  const steps = [
    madeBy === undefined
      ? step('native', because('service-native', { service: title }))
      : step('made', because('service-made', { service: title, cluster: madeBy })),
    step('instances', because('instances-here', { natives: natives.size, copies: copies.size })),
    ...exportSteps(service, provenance.export),
  ];
  if (provenance.rejection !== undefined) steps.push(step('failed', provenance.rejection));
  return [...steps, ...provenance.leftOut.map((reason) => step('left-out', reason))].slice(
    0,
    maxItems,
  );
}

function exportSteps(
  service: ServiceKey,
  { included, ruleName: rule, exportedAs, offeredTo, epoch, record }: ExportProvenance,
): readonly ExplainStep[] {
  if (!included) return [step('export-rule', because('export-excluded', { rule }))];
  const steps: ExplainStep[] = [];
  const place = serviceTitle(exportedAs);
  if (place !== serviceTitle(service))
    steps.push(step('export-rule', because('export-renamed', { rule, place })));
  if (record !== undefined) {
    const { to, except } = audienceOf(offeredTo);
    const values = { revision: record.revision, epoch };
    const limits = { rule, sites: to?.join(', ') ?? 'all', except: except.join(', ') || 'none' };
    const text =
      offeredTo === undefined
        ? because('exported', values)
        : because('exported-to', { ...values, ...limits });
    steps.push(step('exported', text, record.originTimeMs));
  }
  return steps;
}

function importStep(service: KnownService): ExplainStep {
  const { cluster, originServiceId: id = '', origin, included, rule } = service;
  if (!included) return step('import-rule', because('import-excluded', { cluster, id, rule }));
  const values = { cluster, id, place: serviceTitle(service) };
  if (service.instances === 0) return step('import', because('import-empty', values));
  if (serviceKeyText(origin) !== serviceKeyText(service)) {
    return step(
      'import',
      because('import-renamed', { ...values, name: serviceTitle(origin), rule }),
    );
  }
  return step(
    'import',
    rule === '' ? because('import', values) : because('import-by-rule', { ...values, rule }),
  );
}

function lossStep({ of, field, value }: Loss, site: string): ExplainStep {
  const shown = value.length > maxValueLength ? `${value.slice(0, maxValueLength)}…` : value;
  return step('lost', because(`lost-of-${of}`, { field, value: shown, cluster: site }));
}

function step(code: string, text: Reason, timeMs?: number): ExplainStep {
  return { timeMs, code, text };
}
