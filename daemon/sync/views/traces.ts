// What the rows of instances do not show: that the registry has lost one, and what rules do to one on its way between
// sites. Worked out on request, for `why`.

import type { ViewDifference } from '../../model/consumer-view.ts';
import { because } from '../../model/reason.ts';
import { RecordError } from '../../model/record-codec.ts';
import type { EndpointRewrite } from '../../model/rules.ts';
import type { Instance, Service } from '../../model/service.ts';
import { secretDifferences, secretNamesIn } from '../../registry/codec/uncopied-fields.ts';
import type { RegistryDriver } from '../../registry/driver.ts';
import { mayHaveLostData } from '../local/condition.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import type { Plans } from '../plan/plans.ts';
import type { SyncState } from '../plan/state.ts';
import { endpointKeys } from '../rules/copy.ts';
import { rewriteEndpoints } from '../rules/rewrites.ts';
import { choiceFor, isRestricted } from '../rules/rules.ts';
import { instanceWithoutSecrets, serviceWithoutSecrets } from '../rules/secrets.ts';
import type { RuleVerdict } from '../rules/verdict.ts';
import type { InstanceRow, Queries, Rewritten, Trace } from '../types.ts';

export function buildTrace(
  state: SyncState,
  { builtIn }: Pick<RegistryDriver, 'builtIn'>,
  row: InstanceRow,
): Trace {
  if (row.state !== 'native' && row.state !== 'in-sync') return {};
  const { key, instance } = row;
  if (mayHaveLostData(state.condition)) {
    if (builtIn === undefined) return { mayBeLost: true };
    const { serviceId, instanceId } = instance;
    const listedMs = builtIn.lastListedMs({ ...key, serviceId, instanceId });
    if (listedMs !== undefined) {
      return { lostMs: Number.isFinite(listedMs) ? listedMs : state.conditionSinceMs };
    }
  }
  const service = row.state === 'native' ? state.view.byId(instance.serviceId)?.service : undefined;
  if (service === undefined) return {};
  const verdict = state.rules.exportVerdict(service);
  const { included, ruleName } = choiceFor(verdict, instance, service);
  if (!included) return { withheldBy: ruleName };
  const kept = keptOf(service, [instance], verdict);
  return kept.length === 0 ? {} : { keptAtHome: kept };
}

/** Returns what stays here of the exported services. */
export function* keptAtHome({ view, rules }: SyncState): ReturnType<Queries['keptAtHome']> {
  const kept = [];
  for (const { service, natives } of [...view.services()]) {
    if (natives.size === 0) continue;
    yield;
    const verdict = rules.exportVerdict(service);
    const exported = [...natives.values()].filter(
      (each) => choiceFor(verdict, each, service).included,
    );
    if (exported.length === 0) continue;
    for (const difference of keptOf(service, exported, verdict)) kept.push({ service, difference });
  }
  return kept;
}

function keptOf(
  service: Service,
  instances: readonly Instance[],
  verdict: RuleVerdict,
): readonly ViewDifference[] {
  const names = [
    serviceWithoutSecrets(service, verdict.secrets),
    ...instances.map((each) => instanceWithoutSecrets(each, verdict.secrets)),
  ].flatMap(({ properties }) => secretNamesIn(properties));
  const list = { kind: 'incomplete', reason: because('view-restricted') } as const;
  return [...(isRestricted(service, verdict) ? [list] : []), ...secretDifferences(names)];
}

/** Yields the endpoints that a rule of this site rewrites, and whose form at the other end of the rule has `host`. */
export function* rewrittenAt(state: SyncState, host: string): Iterable<Rewritten> {
  const { cluster, view, desired, rules } = state;
  const hasHost = ({ there }: { there: string }): boolean => there.toLowerCase().includes(host);
  for (const { service, natives } of view.services()) {
    const verdict = rules.exportVerdict(service);
    if (verdict.endpoints.length === 0) continue;
    for (const instance of natives.values()) {
      if (!choiceFor(verdict, instance, service).included) continue;
      yield* changesOf(instance, verdict.endpoints)
        .map(([here, there]) => ({ cluster, service, rule: verdict.ruleName, here, there }))
        .filter(hasHost);
    }
  }
  for (const keyText of desired.keys()) {
    for (const { peer, source, service, verdict } of desired.contributions(keyText)) {
      if (verdict.endpoints.length === 0) continue;
      const from = { cluster: peer.cluster, service, rule: verdict.ruleName };
      for (const instance of readable(source.instances.values())) {
        yield* changesOf(instance, verdict.endpoints)
          .map(([there, here]) => ({ ...from, here, there }))
          .filter(hasHost);
      }
    }
  }
}

/** Yields the endpoints of a site's copies here, except those of services whose addresses a rule rewrites. */
export function* originalEndpoints(state: SyncState, plans: Plans, site: string): Iterable<string> {
  for (const keyText of state.view.keysWithCopiesOf(site)) {
    for (const wanted of plans.of(keyText)?.plan.unchanged ?? []) {
      const { peer, verdict } = wanted.contribution;
      const isOriginal = verdict.endpoints.length === 0 && verdict.via === undefined;
      if (peer.cluster === site && isOriginal) yield* endpointKeys(wanted);
    }
  }
}

function changesOf(
  instance: Instance,
  rewrites: readonly EndpointRewrite[],
): readonly (readonly [before: string, after: string])[] {
  const { endpoints } = rewriteEndpoints(instance, rewrites);
  return instance.endpoints
    .map((before, index) => [before, endpoints[index] ?? before] as const)
    .filter(([before, after]) => before !== after);
}

function* readable(sources: Iterable<PeerInstance>): Iterable<Instance> {
  for (const source of sources) {
    try {
      yield originalOf(source);
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
    }
  }
}
