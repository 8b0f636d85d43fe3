// The words for the causes that causes.ts finds, and the conditions that each of them explains.

import type { Condition, Peer, Text } from '../gen/syncer/control/v1/control.ts';
import type { Cause } from './causes.ts';
import { factsOf, faultHeadline, having, isAbsence, type Coded } from './conditions.ts';
import { textOf, type TextValue } from './health.ts';
import type { Evidence } from './pool-facts.ts';
import type { SiteTone } from './site-kinds.ts';

export interface Failure extends Cause {
  /** Its place among the failures, the worst first. */
  readonly rank: number;
  readonly tone: SiteTone;
  /** For a chip: "Offline". */
  readonly word: Text;
  /** Beside the name of its site: "Offline since 13:41". */
  readonly state: Text;
  /** "hub is offline since 13:41, so 3 edges cannot reach each other" */
  readonly headline: Text;
  readonly remedy: Text;
}

/** `conditions` are those of the daemon that has the evidence. */
export function describeCause(
  cause: Cause,
  rank: number,
  { managed, own, peers }: Evidence,
  conditions: readonly Condition[],
): Failure {
  const { kind, site, others, isolated, sinceMs } = cause;
  const report = managed.get(site)?.connected === true ? managed.get(site)?.report : undefined;
  const fault =
    kind === 'registry'
      ? (report?.conditions.find(having('area', 'registry')) ?? faultOf(peers.get(site)))
      : undefined;
  const values: Record<string, TextValue> = {
    site,
    other: others[0] ?? '',
    count: others.length,
    from: own ?? 'none',
    isHere: String(others[0] === own),
    since: sinceMs === undefined ? '' : textOf('fleet.since', { time: { atMs: sinceMs } }),
    at: sinceMs === undefined ? '' : textOf('fleet.at', { time: { atMs: sinceMs } }),
    fault: fault === undefined || fault.code === 'registry-unreachable' ? 'down' : 'other',
  };
  const title = textOf(`fleet.failure.${kind}.title`, values);
  const isEdge = (name: string): boolean =>
    (managed.get(name)?.report ?? peers.get(name))?.dialsOut === true;
  const isHeard = (name: string): boolean =>
    managed.get(name)?.connected === true || peers.get(name)?.link === 'connected';
  const effect = {
    title,
    count: isolated.length,
    site: isolated[0] ?? '',
    edges: String(isolated.every(isEdge)),
    // It is only known that they miss each other if their relay is down, or if one of them says so.
    effect:
      kind === 'offline' || kind === 'stopped' || isolated.some(isHeard) ? 'apart' : 'unknown',
  };
  const hasEffect = isolated.length > 0 && kind !== 'cut-off' && others.length === 0;
  const failed = kind === 'requests' ? managed.get(site)?.requestFailure : undefined;
  const advice = conditions.find((one) => isAbout(one, cause))?.remedy;
  // The usual remedies are a manager's, and know nothing of the route from here.
  const isPlain = !managed.has(site) && !hasEffect && kind !== 'registry';
  const fitting = isPlain || ofRoute.test(advice?.key ?? '') ? advice : undefined;
  const orMoved = (remedy: Text): Text =>
    isLoss(cause) && conditions.some(reachesNoHub) ? textOf('fleet.or-moved', { remedy }) : remedy;
  const remedy =
    kind === 'handshake' || failed?.cause === 'handshake'
      ? textOf('health.route-remedy.handshake')
      : (fitting ?? orMoved(textOf(`fleet.failure.${kind}.remedy`, values)));
  const word = textOf('fleet.word', { kind });
  return {
    ...cause,
    rank,
    tone: toneOf(cause, fault),
    word: fault && values.fault === 'other' ? textOf('health.site.word.registry-unknown') : word,
    state:
      fault && factsOf(fault).headline !== undefined
        ? faultHeadline(fault)
        : textOf(`fleet.failure.${kind}.state`, values),
    headline: hasEffect ? textOf('fleet.effect', effect) : title,
    remedy: failed ? textOf('fleet.reason', { detail: failed.detail, remedy }) : remedy,
  };
}

const ofRoute = /^health\.route-remedy\.(?:open|outside|workstation|no-relay|stalled)$/;

/** Whether this daemon dials out and reaches nobody. It cannot tell a hub that is down from one at a new address. */
const reachesNoHub = ({ code, remedy }: Condition): boolean =>
  code === 'workstation-cut-off' || /route-remedy\.(?:cut-off|hub-left)$/.test(remedy?.key ?? '');

/** Returns the condition that a site has for its registry, from its heartbeat. */
function faultOf(peer: Peer | undefined): Coded | undefined {
  if (peer?.link !== 'connected') return undefined;
  const coded = { code: `registry-${peer.originReason.split(':')[0]}`, severity: '', subject: '' };
  return { ...coded, severity: factsOf(coded).severity };
}

function toneOf({ kind, isolated, isAnnounced }: Cause, fault: Coded | undefined): SiteTone {
  if (kind === 'paused') return 'paused';
  if (kind === 'stopped') return isolated.length > 0 ? 'bad' : isAnnounced ? 'off' : 'warn';
  if (kind === 'registry') return fault?.severity === 'warning' ? 'warn' : 'bad';
  return kind === 'requests' ? 'bad' : 'silent';
}

/** Whether a site is lost, as opposed to running with a pause or without its registry. */
export function isLoss({ kind }: Cause): boolean {
  return kind !== 'paused' && kind !== 'registry';
}

/** Whether the condition is what another site notices of the failed one. */
export function isAbout(condition: Condition, cause: Cause): boolean {
  const { code, subject } = condition;
  if (subject !== cause.site) return false;
  if (!isLoss(cause)) return cause.kind === 'registry' && code === 'peer-origin-unknown';
  const isMissed = isAbsence(condition) || factsOf(condition).incident === 'absence';
  const followers = ['peer-away', 'unknown-copies', 'link-between', 'calls-down', 'export-unread'];
  return isMissed || followers.includes(code);
}

/** Whether the condition tells what has become of the copies of a lost site. */
export const isOfCopies = ({ code }: Coded): boolean =>
  ['unknown-copies', 'peer-marked', 'peer-quarantined'].includes(code);

/** Returns the failure that explains a condition of the site `by`. */
export function failureBehind(
  condition: Condition,
  by: string,
  failures: readonly Failure[],
): Failure | undefined {
  const { code, subject } = condition;
  const direct = failures.find((one) => isAbout(condition, one));
  if (code === 'workstation-cut-off') return failures.find(isLoss);
  const isEffect = isAbsence(condition) || isOfCopies(condition) || code === 'link-between';
  if (direct !== undefined || !isEffect) return direct;
  const losses = failures.filter(isLoss);
  const involving = (name: string) =>
    losses.find(({ site, others, isolated }) => [site, ...others, ...isolated].includes(name));
  // Of several lost relays, none is known to be that of an edge.
  const felt =
    code === 'link-between' ? losses.find(({ affected }) => affected.length > 0) : undefined;
  return involving(subject) ?? involving(by) ?? felt;
}
