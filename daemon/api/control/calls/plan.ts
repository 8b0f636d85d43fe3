// Plans a request, cancellation, consent or revocation of calls. The plan lists what the edited rules really change.

import { isIP } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { SyncerError, wrongArgument } from '../../../../proto/errors.ts';
import type { CallsChange, CallsPlan } from '../../../../proto/gen/syncer/control/v1/calls.ts';
import { editedRules } from '../../../../proto/rules/rules-text.ts';
import { versionOf } from '../../../config/live/edit.ts';
import { parseRuleValues, ruleValuesOf } from '../../../config/rule-values.ts';
import { readServeEntry } from '../../../model/dial-policy.ts';
import type { RuleInventory, RuleSubject } from '../../../model/rule-inventory.ts';
import type { Rules } from '../../../model/rules.ts';
import { serviceTitle } from '../../../model/service.ts';
import { isNamed } from '../../../monitor/explain/question.ts';
import { hostPort, isLoopback } from '../../../support/address.ts';
import { isStepEnd, pause, type Steps } from '../../../support/steps.ts';
import { endpointCheck } from '../../../sync/export/call-access.ts';
import { admits, callersOf } from '../../../sync/rules/audience.ts';
import {
  allowAllCalls,
  allowCalls,
  isExact,
  revokeCalls,
  routeCalls,
  routedNames,
  type CallEdits,
} from '../../../sync/rules/call-edits.ts';
import { callableEndpoints } from '../../../sync/rules/callable-endpoints.ts';
import {
  compileRules,
  nameUnder,
  verdictOn,
  type CompiledRules,
} from '../../../sync/rules/rules.ts';
import type { ControlBackend } from '../ports.ts';
import { inSlices, type InTurn } from '../scheduler.ts';
import { exportedEndpoints, missingEntries, needlessEntries } from './serve-list.ts';
import { requestedBy, siteCalls, type CallsBackend } from './state.ts';

export type PlanBackend = CallsBackend & Pick<ControlBackend, 'callPorts' | 'dialFacts' | 'config'>;

const actions = ['request', 'cancel', 'allow', 'revoke'];

export async function planCalls(
  backend: PlanBackend,
  change: CallsChange,
  inTurn: InTurn,
): Promise<CallsPlan> {
  const { action, site } = change;
  const begins = action === 'request' || action === 'allow';
  const siteName = action === 'request' || action === 'cancel' ? site : '';
  const text = backend.config.rulesText();
  // Edits go by position, so they are made for the very values that the text shows.
  const shown = parseRuleValues(ruleValuesOf(backend.config.view().values))?.rules;
  if (shown === undefined) throw new SyncerError('config.invalid', { count: 1 });
  await pause();
  const inventory = await inTurn(() => backend.engine.ruleInventory());
  const sites = backend.sites.status().peers.map((peer) => peer.cluster);
  checkArguments(change);
  if (begins && backend.gateway === undefined) throw refused('pool', site);
  const unknownSite = new SyncerError('request.not-found', { kind: 'cluster', name: site });
  if (begins && !sites.includes(site)) throw unknownSite;

  const those = (all: readonly RuleSubject[], test: (each: RuleSubject) => boolean) =>
    inSlices(filtered(all, test), inTurn);
  const rules = { ...inventory.rules, export: shown.export, import: shown.import };
  const before = compileRules(rules);
  // A rule that a successor has inherited also ends for the old site of a running move.
  const origins = action === 'cancel' ? routedNames(rules, site) : [siteName];
  const subjects = inventory.subjects.filter(({ cluster }) => origins.includes(cluster));
  const crossing = await those(subjects, ({ service, cluster }) => {
    const { included, offeredTo } = verdictOn(before, service, cluster);
    return included && admits(offeredTo, site);
  });
  const wanted = begins ? await wantedAmong(crossing, before, change, backend, inventory) : [];
  const draft = editsFor(change, rules, { wanted, subjects, sites });
  // The rules may still name a site that has gone.
  if (draft.edits.length === 0 && !sites.includes(site)) throw unknownSite;

  const after = compileRules(draft.after);
  const isCalled = (under: CompiledRules, { service, cluster }: RuleSubject): boolean => {
    const { via, calls = [] } = verdictOn(under, service, cluster);
    return via !== undefined || admits(calls, site);
  };
  const skipped = await those(wanted, (each) => !isCalled(after, each));
  const [altered] = await those(
    draft.edits.length === 0 ? [] : subjects,
    (each) => !isDeepStrictEqual(otherEffects(before, each), otherEffects(after, each)),
  );
  const [stillCalled] = await those(
    begins ? [] : crossing,
    (each) => each.cluster === siteName && isCalled(after, each),
  );
  const obstacle =
    altered ??
    stillCalled ??
    (change.services.length > 0 || skipped.length === wanted.length ? skipped[0] : undefined);
  if (obstacle !== undefined) throw refused('rules', site, titleOf(obstacle));

  const granted = new Set(wanted);
  for (const each of skipped) granted.delete(each);
  const affected = await those(
    crossing,
    (each) => granted.has(each) || isCalled(before, each) !== isCalled(after, each),
  );
  affected.sort((a, b) => (titleOf(a) < titleOf(b) ? -1 : 1));
  const { serve: present = [] } = rules;
  const allowed =
    action === 'allow' ? await addressesAllowed(backend, change, after, affected) : undefined;
  const serveAdded = allowed?.added ?? [];
  const isRevoked = action === 'revoke' && draft.edits.length > 0;
  const serveRemoved =
    isRevoked && !isServeLocked(backend) ? [...needlessEntries(after, affected, subjects)] : [];
  const serve = [...present.filter((entry) => !serveRemoved.includes(entry)), ...serveAdded];
  await pause();
  const edited = await inTurn(() => editedRules(text, draft.edits));
  await pause();
  const open = begins
    ? undefined
    : (await siteCalls(backend)).sites.find((each) => each.site === site);
  return {
    version: versionOf(JSON.stringify([text, edited, serve, allowed && affected.map(titleOf)])),
    changes: draft.edits.length + serveAdded.length > 0,
    services: affected.map((subject, index) => ({
      name: subject.service.name,
      title: titleOf(subject),
      instances: subject.size,
      ...(allowed?.services[index] ?? { addresses: [], refusedAddresses: [] }),
    })),
    serve,
    serveAdded,
    serveRemoved,
    endedCalls: (siteName === '' ? open?.incoming : open?.outgoing)?.counts?.open ?? 0,
    rules: edited,
    skipped: skipped.map(titleOf),
    namesSites: patternsIn(after) < patternsIn(before),
    loopback: allowed?.loopback ?? [],
    missingPorts:
      action === 'request'
        ? missingPorts(
            backend,
            affected.filter((each) => !isCalled(before, each)),
          )
        : 0,
  };
}

function* filtered<Item>(items: readonly Item[], test: (item: Item) => boolean): Steps<Item[]> {
  const found: Item[] = [];
  for (const [at, item] of items.entries()) {
    if (test(item)) found.push(item);
    if (isStepEnd(at)) yield;
  }
  return found;
}

function editsFor(
  { action, site, services, all }: CallsChange,
  rules: Rules,
  known: Record<'wanted' | 'subjects', readonly RuleSubject[]> & { sites: readonly string[] },
): CallEdits {
  const wanted = servicesOf(known.wanted);
  if (all === true) return allowAllCalls(rules, site);
  if (action === 'allow') return allowCalls(rules, site, wanted, servicesOf(known.subjects));
  if (action === 'revoke') return revokeCalls(rules, site, known.sites);
  return routeCalls(
    rules,
    site,
    action === 'request' ? 'pool' : undefined,
    services.length > 0 ? wanted : undefined,
  );
}

function missingPorts(
  { engine, callPorts }: Pick<ControlBackend, 'engine' | 'callPorts'>,
  subjects: readonly RuleSubject[],
): number {
  const needed = subjects.flatMap((subject) => [...subject.instances()].flatMap(callableEndpoints));
  return Math.max(0, needed.length - (engine.importedCalls()?.freePorts ?? callPorts));
}

function checkArguments({ action, site, services, serve, all }: CallsChange): void {
  if (all === true && (action !== 'allow' || services.length > 0 || serve.length === 0))
    throw refused('all', site);
  if (!actions.includes(action)) throw wrongArgument('action', action, actions.join(', '));
  if (site === '' || !isExact(site))
    throw wrongArgument('site', site, { key: 'config.expects.exact-name' });
  for (const name of services) {
    if (action === 'cancel' || action === 'revoke')
      throw wrongArgument('service', name, `none with ${action}`);
    if (!isExact(name)) throw wrongArgument('service', name, { key: 'config.expects.exact-name' });
  }
  for (const entry of serve) {
    if (action !== 'allow') throw wrongArgument('serve', entry, `none with ${action}`);
    if (readServeEntry(entry) === undefined)
      throw wrongArgument('serve', entry, { key: 'config.expects.served' });
  }
}

/** A service may be named as it is at either end of the rules. */
async function wantedAmong(
  crossing: readonly RuleSubject[],
  rules: CompiledRules,
  { action, site, services, all }: CallsChange,
  backend: Pick<ControlBackend, 'engine' | 'replicaCalls'>,
  inventory: RuleInventory,
): Promise<readonly RuleSubject[]> {
  const origin = action === 'allow' ? inventory.cluster : site;
  const required = (found: readonly RuleSubject[], why: string, name?: string) => {
    if (found.length > 0) return found;
    throw inventory.unknownSites.includes(origin)
      ? refused('unknown', origin)
      : refused(why, site, name);
  };
  if (services.length > 0) {
    const known = crossing.map((each) => ({
      each,
      keys: [each.service, nameUnder(rules, each.service, each.cluster)],
    }));
    const named = (name: string) =>
      known.flatMap(({ each, keys }) =>
        keys.some((key) => isNamed(name, key, false)) ? each : [],
      );
    return [...new Set(services.flatMap((name) => required(named(name), 'service', name)))];
  }
  if (action === 'request' || all === true) return crossing;
  const requested = new Set(await requestedBy(backend, site));
  return required(
    crossing.filter(({ service }) => requested.has(service.serviceId)),
    'unasked',
  );
}

async function addressesAllowed(
  backend: Pick<ControlBackend, 'dialFacts'>,
  change: CallsChange,
  rules: CompiledRules,
  subjects: readonly RuleSubject[],
) {
  const { serve = [] } = rules.source;
  const endpoints = subjects.map((subject) => exportedEndpoints(rules, subject));
  const facts = await backend.dialFacts(
    endpoints.flat().flatMap(({ host }) => (isIP(host) === 0 ? host : [])),
  );
  const wanted =
    change.serve.length > 0 ? change.serve : missingEntries(serve, endpoints.flat(), facts);
  const added = [...new Set(wanted)].filter((entry) => !serve.includes(entry));
  const check = endpointCheck({ ...facts.policy, serve: [...serve, ...added] }, facts.resolved);
  const services = endpoints.map((all) => {
    const those = (isDialled: boolean) => [
      ...new Set(
        all
          .filter((each) => (check(each).refusal === undefined) === isDialled)
          .map(({ host, port }) => hostPort(host, port)),
      ),
    ];
    return { addresses: those(true), refusedAddresses: those(false) };
  });
  const onLoopback = endpoints
    .flat()
    .filter((each) => check(each).refusal === undefined && isLoopback(check(each).ip));
  const loopback = [
    ...onLoopback.map(({ host, port }) => hostPort(host, port)),
    ...change.serve.filter((entry) => readServeEntry(entry)?.listsLoopback),
  ];
  return { added, services, loopback: [...new Set(loopback)] };
}

/** What no edit may change. Moves give rules meanings that a narrower rule may not have. */
function otherEffects(rules: CompiledRules, { service, cluster }: RuleSubject): unknown {
  const { included, offeredTo, absence, unreachable, reserve, merge } = verdictOn(
    rules,
    service,
    cluster,
  );
  return [
    included,
    offeredTo,
    absence,
    unreachable,
    reserve,
    merge,
    nameUnder(rules, service, cluster),
  ];
}

/** A variable that sets the list must not prevent a revocation. */
function isServeLocked({ config }: Pick<ControlBackend, 'config'>): boolean {
  return config.view().values.some(({ key, locked }) => key === 'calls.serve' && locked);
}

function patternsIn({ source }: CompiledRules): number {
  return source.export.flatMap((rule) => callersOf(rule) ?? []).filter((name) => !isExact(name))
    .length;
}

function servicesOf(subjects: readonly RuleSubject[]): RuleSubject['service'][] {
  return subjects.map(({ service }) => service);
}

function titleOf({ service }: RuleSubject): string {
  return serviceTitle(service);
}

function refused(why: string, site: string, name = ''): SyncerError {
  return new SyncerError('request.calls-refused', { why, site, name });
}
