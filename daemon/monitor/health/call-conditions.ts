// Conditions of calls through the pool, and the offer of them where copies cannot be called.

import { textArgument, textOf } from '../../../proto/status/health.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import type { CallRequest } from '../../model/call-consent.ts';
import type { PeerStatus } from '../../sync/types.ts';
import { failureTexts } from '../explain/calls.ts';
import { namesIn, type CallFacts } from './call-facts.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput } from './input.ts';

/** Single failures are usual while a provider restarts, and old ones say nothing about the present. */
const failing = { count: 3, withinMs: 60_000 };

export function callConditions(input: HealthInput): readonly Condition[] {
  const { calls } = input;
  if (calls === undefined) return [];
  if (!calls.isAvailable) return [condition('calls-unavailable', { subject: '' })];
  const found = [
    ...calls.called.flatMap((site) => ofCalled(site, calls, input)),
    ...calls.requests.flatMap(ofCaller),
  ];
  const { address = '', failedPorts: count = 0, remoteNative: host } = calls.imported ?? {};
  if (count > 0)
    found.push(condition('calls-unbound', { subject: '', values: { address, count } }));
  if (host !== undefined || calls.imported?.hasDubboOnLoopback === true) {
    const values = { address, host: host ?? '', who: host === undefined ? 'dubbo' : 'other' };
    found.push(condition('calls-loopback', { subject: '', values }));
  }
  // They share one clause, which the sentence needs only once.
  const spoken = found.find(({ clause }) => clause !== undefined);
  return found.map((each) => (each === spoken ? each : { ...each, clause: undefined }));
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
  const site = input.canCall === true ? uncallableSite(found, input) : undefined;
  if (site === undefined || input.routes?.sites.get(site)?.isOlder === true) return found;
  const values = { site, word: shellWord(site), remedy: found.remedy };
  return { ...found, remedy: textOf('health.calls-offer', values) };
}

function uncallableSite(
  { code, subject, text }: Condition,
  { sync, routes }: HealthInput,
): string | undefined {
  if (code === 'unreachable-copies') return subject;
  if (code === 'private-copies') return textArgument(text, 'site');
  if (code !== 'service-conflicts') return undefined;
  // Between sites with a route, equal addresses are the same machine.
  return sync.peers.find(
    ({ cluster, conflicts = 0 }) =>
      conflicts > 0 && (routes?.dialsOut === true || routes?.sites.get(cluster)?.dialsOut === true),
  )?.cluster;
}
