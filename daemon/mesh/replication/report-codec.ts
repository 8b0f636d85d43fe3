// Converts what sites report about themselves: the health of an export, and the state of an import.

import type {
  Canary as CanaryMessage,
  Health as HealthMessage,
  Follower as FollowerMessage,
  ImportReport as ReportMessage,
  SiteLink as SiteLinkMessage,
  HeldCopies,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { maxAnswered, maxRequested, type CallAnswer } from '../../model/call-consent.ts';
import {
  maxGaps,
  type Coverage,
  type ImportReport,
  maxHeldServices,
} from '../../model/import-report.ts';
import type { Move } from '../../model/move.ts';
import type {
  CanaryChange,
  ExportHealth,
  StreamState,
  ReportedImport,
} from '../../model/records.ts';
import { name, optionalTime, shorten, time } from './frame-fields.ts';
import type { Follower } from './frames.ts';
import { unexportedMessage, unexportedOf } from './unexported.ts';

/** More streams than a page can draw. Further ones are ignored. */
const maxLinks = 64;
/** The most sites of a pool. */
export const maxSites = 1_000;
const streamStates: readonly StreamState[] = ['connecting', 'connected', 'silent', 'left'];

export function importReport(message: ReportMessage | undefined): ImportReport | undefined {
  const lag = message?.lag;
  if (message === undefined || lag === undefined) return undefined;
  return {
    copies: message.copies,
    paused: message.paused,
    pausedSinceMs: optionalTime('paused_since_ms', message.pausedSinceMs),
    ...(message.refused === undefined ? {} : { refused: message.refused }),
    ...(message.differences === undefined ? {} : { differences: message.differences }),
    ...(message.leftOut === undefined ? {} : { leftOut: message.leftOut }),
    ...(message.unreachable === undefined ? {} : { unreachable: message.unreachable }),
    ...(message.impaired === undefined ? {} : { impaired: message.impaired }),
    ...(message.renamed === undefined ? {} : { renamed: message.renamed }),
    ...(message.coverage === undefined ? {} : { coverage: coverageOf(message.coverage) }),
    ...(message.held === undefined ? {} : { held: heldCopiesOf(message.held) }),
    ...(message.calls && {
      calls: {
        services: message.calls.services.slice(0, maxRequested),
        kept: message.calls.kept.slice(0, maxAnswered),
      },
    }),
    backlogWrites: message.backlogWrites,
    backlogMs: optionalTime('backlog_ms', message.backlogMs),
    lag: {
      windowSeconds: time('window_seconds', lag.windowSeconds),
      samples: lag.samples,
      p50Ms: optionalTime('p50_ms', lag.p50Ms),
      p99Ms: optionalTime('p99_ms', lag.p99Ms),
      worstMs: optionalTime('worst_ms', lag.worstMs),
      lastSampleMs: optionalTime('last_sample_ms', lag.lastSampleMs),
      lastMs: optionalTime('last_ms', lag.lastMs),
      p50ErrorMs: optionalTime('p50_error_ms', lag.p50ErrorMs),
      p99ErrorMs: optionalTime('p99_error_ms', lag.p99ErrorMs),
      worstErrorMs: optionalTime('worst_error_ms', lag.worstErrorMs),
    },
  };
}

/** Ignores an origin with too many exceptions. Cutting them off would make the report untrue. */
function coverageOf({ origins }: Coverage): Coverage {
  return {
    origins: origins
      .slice(0, maxLinks)
      .filter(({ leftOut, incomplete }) => leftOut.length + incomplete.length <= maxGaps)
      .filter(({ withheld }) => withheld.length <= maxGaps),
  };
}

function heldCopiesOf({ services }: HeldCopies): HeldCopies {
  return {
    services: services
      .slice(0, maxHeldServices)
      .map((each) => ({ ...each, cluster: shorten(each.cluster), name: shorten(each.name) })),
  };
}

export function follower(message: FollowerMessage): Follower {
  return {
    cluster: name('cluster', message.cluster),
    node: name('node', message.node),
    report: importReport(message.report),
    provenEqualMs: optionalTime('proven_equal_ms', message.provenEqualMs),
    mirror: message.mirror && name('mirror', message.mirror),
    roundTripMs: optionalTime('round_trip_ms', message.roundTripMs),
  };
}

export function healthMessage(health: ExportHealth): HealthMessage {
  const { state, reason, withheld, links = [], unmeasured = [], canary, limited = false } = health;
  return {
    healthy: state === 'healthy',
    reason,
    withheld,
    canary,
    limited,
    links: [...links],
    unmeasured: [...unmeasured],
    registryVersion: health.registryVersion ?? '',
    held: health.held && { waiting: { ...health.held } },
    move: health.move,
    unexported: health.unexported && unexportedMessage(health.unexported),
    registryNames: health.registryNames,
    calls: health.calls,
    provenAfter: health.provenAfter,
  };
}

/** A peer that does not report its health is `unknown`. */
export function decodeHealth(message: HealthMessage | undefined): ExportHealth {
  if (message === undefined) return { state: 'unknown', reason: 'the peer does not say' };
  const { healthy, reason, withheld, links, unmeasured, canary, limited, registryVersion } =
    message;
  const names = message.registryNames;
  return {
    state: healthy ? 'healthy' : 'unknown',
    reason: shorten(reason),
    ...(withheld === undefined ? {} : { withheld }),
    ...(message.provenAfter === undefined ? {} : { provenAfter: message.provenAfter }),
    ...(links.length === 0 ? {} : { links: links.slice(0, maxLinks).flatMap(decodeImport) }),
    ...(unmeasured.length === 0 ? {} : { unmeasured: unmeasured.slice(0, maxSites).map(shorten) }),
    ...(canary === undefined ? {} : { canary: canaryOf(canary) }),
    ...(limited ? { limited } : {}),
    ...(registryVersion === '' ? {} : { registryVersion: shorten(registryVersion) }),
    ...(message.held === undefined ? {} : { held: heldOf(message.held.waiting) }),
    ...(names === undefined ? {} : { registryNames: { ...names, kind: shorten(names.kind) } }),
    ...(message.move === undefined ? {} : { move: moveIn(message.move) }),
    ...(message.unexported === undefined ? {} : { unexported: unexportedOf(message.unexported) }),
    ...(message.calls && { calls: answerOf(message.calls) }),
  };
}

/** An answer that is too long allows nothing. Cutting its exceptions off would make it untrue. */
function answerOf(answer: CallAnswer): CallAnswer {
  const size = answer.services.length + answer.notListed.length + answer.forbidden.length;
  const { served = [], refused = [] } = answer.kept ?? {};
  return Math.max(size, served.length + refused.length) > maxAnswered
    ? { ...answer, services: [], notListed: [], forbidden: [], kept: undefined }
    : answer;
}

function moveIn({ from, to, sinceMs, retired }: Move): Move {
  return {
    from: shorten(from),
    to: shorten(to),
    sinceMs: Number.isFinite(sinceMs) ? sinceMs : undefined,
    retired: retired && shorten(retired),
  };
}

function heldOf(waiting: Readonly<Record<string, number>>): Record<string, number> {
  const counts = Object.entries(waiting).slice(0, maxSites);
  return Object.fromEntries(counts.map(([site, count]) => [shorten(site), count]));
}

function canaryOf({ originTimeMs, spreadMs }: CanaryMessage): CanaryChange {
  return {
    originTimeMs: time('origin_time_ms', originTimeMs),
    spreadMs: time('spread_ms', spreadMs),
  };
}

/** Ignores states that a later version may have added. */
function decodeImport({
  cluster,
  state,
  sinceMs,
  absence,
}: SiteLinkMessage): readonly ReportedImport[] {
  const known = streamStates.find((each) => each === state);
  return known === undefined || ![sinceMs, ...Object.values({ ...absence })].every(Number.isFinite)
    ? []
    : [{ cluster: shorten(cluster), state: known, sinceMs, ...(absence && { absence }) }];
}
