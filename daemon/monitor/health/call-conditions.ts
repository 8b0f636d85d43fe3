// Conditions of calls through the pool, and the offer of them where copies cannot be called.

import { textOf } from '../../../proto/status/health.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import type { CallRequest } from '../../model/call-consent.ts';
import { isLoopback } from '../../support/address.ts';
import type { ImportedCalls, PeerStatus } from '../../sync/types.ts';
import { failureTexts } from '../explain/calls.ts';
import { namesIn, type CallFacts } from './call-facts.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput } from './input.ts';

/** Single failures are usual while a provider restarts, and old ones say nothing about the present. */
const failing = { count: 3, withinMs: 60_000 };
/** A rolling deployment needs about this share of the ports on top. */
const fewPortsShare = 0.2;

export function callConditions(input: HealthInput): readonly Condition[] {
  const { calls } = input;
  if (calls === undefined) return [];
  if (!calls.isAvailable) return [condition('calls-unavailable')];
  const found = [
    ...calls.called.flatMap((site) => ofCalled(site, calls, input)),
    ...calls.requests.flatMap(ofCaller),
    ...(calls.imported ? [...ofAddress(calls.imported), ...fewPorts(calls.imported)] : []),
  ];
  // They share one clause, which the sentence needs only once.
  const spoken = found.find(({ clause }) => clause !== undefined);
  return found.map((each) => (each === spoken ? each : { ...each, clause: undefined }));
}

function ofAddress(imported: ImportedCalls): readonly Condition[] {
  const { address, failedPorts: count, remoteNative: host } = imported;
  const found: Condition[] = [];
  if (count > 0) {
    const code = imported.isAddressGone === true ? 'calls-address-gone' : 'calls-unbound';
    found.push(condition(code, { values: { address, count } }));
  }
  if (host !== undefined || imported.hasDubboOnLoopback) {
    const who = host === undefined ? 'dubbo' : isLoopback(address) ? 'other' : 'refused';
    found.push(condition('calls-loopback', { values: { address, host: host ?? '', who } }));
  }
  return found;
}

function fewPorts({
  freePorts: count,
  restingPorts: resting,
  sites,
}: ImportedCalls): readonly Condition[] {
  const total = sites.reduce((sum, { ports }) => sum + ports, count + resting);
  if (count >= total * fewPortsShare || sites.some(({ withoutPort }) => withoutPort > 0)) return [];
  return [condition('calls-few-ports', { values: { count, total, resting } })];
}

function ofCalled(
  called: CallFacts['called'][number],
  { imported, traffic }: CallFacts,
  { sync, nowMs }: HealthInput,
): readonly Condition[] {
  const { site: subject, path, services, unable, withoutPort, outOfService } = called;
  if (unable !== undefined)
    return [condition('calls-unsupported', { subject, values: { why: unable } })];
  const found: Condition[] = [];
  const own = sync.cluster;
  const waiting = services.filter(({ isAllowed }) => isAllowed === false);
  if (waiting.length > 0) {
    const values = {
      ...listed(waiting.map(({ name }) => name)),
      site: subject,
      own: shellWord(own),
    };
    found.push(condition('calls-waiting', { subject, values }));
  }
  const last = traffic.find(
    ({ site, direction }) => site === subject && direction === 'out',
  )?.failing;
  // A site that has allowed nothing runs no gateway. After a restart, its services may not be known.
  const isExpected = services.length === 0 || services.some(({ isAllowed }) => isAllowed !== false);
  if (isExpected && path.state === 'down') {
    found.push(
      condition('calls-down', {
        subject,
        sinceMs: path.sinceMs,
        values: failureTexts(path.failure),
      }),
    );
  } else if (
    isExpected &&
    last !== undefined &&
    last.count >= failing.count &&
    nowMs - last.atMs < failing.withinMs
  ) {
    // The counts do not say which site has refused.
    found.push(
      condition('calls-failing', { subject, values: { count: last.count, code: last.code } }),
    );
  }
  if (found.length === 0 && outOfService > 0 && imported?.failedPorts === 0) {
    found.push(condition('calls-blocked', { subject, values: { count: outOfService } }));
  }
  if (withoutPort > 0) {
    const values = { count: withoutPort, resting: imported?.restingPorts ?? 0 };
    found.push(condition('calls-no-ports', { subject, values }));
  }
  return found;
}

function ofCaller(request: CallRequest): readonly Condition[] {
  const { site: subject, services } = request;
  const { waiting } = namesIn(request);
  const unlisted = services
    .flatMap(({ isAllowed, isRequested, addresses }) => (isAllowed && isRequested ? addresses : []))
    .flatMap(({ address, refusal }) => (refusal === 'not-listed' ? address : []));
  return [
    ...(waiting.length > 0
      ? [condition('calls-requested', { subject, values: listed(waiting) })]
      : []),
    ...(unlisted.length > 0
      ? [condition('calls-unlisted', { subject, values: listed(unlisted) })]
      : []),
  ];
}

function listed(all: readonly string[]): { readonly names: string; readonly more: number } {
  const names = [...new Set(all)];
  return { names: names.slice(0, 3).join(', '), more: names.slice(3).length };
}

/** Leaves out the unreachable copies that `callConditions` reports, because the usual remedy does not apply to them. */
export function withoutCalled(peer: PeerStatus, { calls }: HealthInput): PeerStatus {
  const called = calls?.called.find(({ site }) => site === peer.cluster);
  if (called === undefined || peer.unreachable === undefined) return peer;
  const reported = called.outOfService + called.withoutPort;
  return { ...peer, unreachable: Math.max(0, peer.unreachable - reported) };
}

/** Adds the offer to the remedy of a condition that calls through the pool would resolve. */
export function withCallOffer(found: Condition, input: HealthInput): Condition {
  const sites = input.canCall === true ? uncallableSites(found, input) : [];
  const [site, ...others] = sites.filter((each) => input.routes?.sites.get(each)?.isOlder !== true);
  if (site === undefined) return found;
  const remedy =
    others.length === 0
      ? found.remedy
      : textOf('health.calls-offer-more', { ...listed(others), remedy: found.remedy });
  // The window asks about `others` in turn.
  const values = { site, word: shellWord(site), remedy, others: others.slice(0, 20).join() };
  return { ...found, remedy: textOf('health.calls-offer', values) };
}

function uncallableSites(
  { code, subject }: Condition,
  { sync, routes, privateCopies = [] }: HealthInput,
): readonly string[] {
  if (code === 'unreachable-copies') return [subject];
  if (code === 'private-copies')
    return subject === '' ? privateCopies.map(({ cluster }) => cluster) : [subject];
  if (code !== 'service-conflicts') return [];
  // Between sites with a route, equal addresses are the same machine.
  return sync.peers
    .filter(
      ({ cluster, conflicts = 0 }) =>
        conflicts > 0 &&
        (routes?.dialsOut === true || routes?.sites.get(cluster)?.dialsOut === true),
    )
    .map(({ cluster }) => cluster);
}
