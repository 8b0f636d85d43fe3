// The report of a site to its managers: how it follows from the state, and what a manager accepts of it. Pure.

import type { ManagedSite, SiteReport, State } from '../gen/syncer/control/v1/control.ts';
import { isAbsence } from './conditions.ts';
import { textOf } from './health.ts';
import { siteTones } from './site-kinds.ts';
import { siteStates } from './site-state.ts';
import { judgeStatus, type StatusVerdict } from './verdict.ts';

const maxConditions = 20;
const maxSyncers = 9;
const maxPeers = 1_000;

/** `peers` has what the site observes, without causes, because a manager finds those from all reports. */
export function siteReport(state: State, verdict?: StatusVerdict): SiteReport {
  const { identity, registry } = state;
  const sites = siteStates(state);
  const { tone, headline, detail } = verdict ?? judgeStatus(state, sites);
  const conditions = state.summary?.conditions ?? [];
  const problems = conditions.filter(({ severity }) => severity !== 'info');
  // In an outage, absent sites would displace the site's own problems, and `peers` lists them anyway.
  const kept = new Set(
    problems
      .toSorted((a, b) => Number(isAbsence(a)) - Number(isAbsence(b)))
      .slice(0, maxConditions),
  );
  const leader = identity?.role === 'leader' ? identity.node : identity?.leader;
  return {
    // The detail of a good verdict has the time of the last comparison, which would be news with every heartbeat.
    verdict: { tone, headline, detail: tone === 'good' ? [] : [...detail] },
    conditions: problems.filter((one) => kept.has(one)).map((one) => ({ ...one, incident: [] })),
    moreConditions: Math.max(0, problems.length - maxConditions),
    version: identity?.version ?? '',
    registryKind: registry?.kind ?? '',
    registryAddress: registry?.address ?? '',
    registryState: registry?.state ?? '',
    syncers: (state.members?.members ?? [])
      .filter(({ cluster }) => cluster === identity?.cluster)
      .map(({ name, status }) => ({ node: name, status, leader: name === leader })),
    held: (state.peers?.peers ?? []).reduce((sum, { held }) => sum + held, 0),
    paused: conditions.some(({ code }) => code === 'paused-all'),
    dialsOut: identity?.dialsOut === true,
    ...(identity?.startsAtBoot !== undefined && { startsAtBoot: identity.startsAtBoot }),
    ...(conditions.some(({ code }) => code === 'upgrade-trial') && { onTrial: true }),
    ...(conditions.some(({ code }) => code === 'config-restart') && { awaitsRestart: true }),
    peers: sites.map(({ name, kind, relay = '', peer, outward, ...site }) => {
      // Like a silence, a lost connection begins with the last message.
      const sinceMs = kind === 'connecting' ? peer?.lastHeardMs : site.sinceMs;
      const observed = { site: name, state: kind, relay, receives: outward.flows };
      return { ...observed, ...(sinceMs !== undefined && { sinceMs }) };
    }),
  };
}

/** Returns a site that no longer reports: its verdict is unknown, whatever it last said. */
export function asAway(site: ManagedSite): ManagedSite {
  const { answers: _answers, requestFailure: _failure, ...rest } = site;
  const { connected, seenMs, report } = site;
  if (!connected || report === undefined) return { ...rest, connected: false };
  const was = report.verdict?.headline ?? '';
  const detail = [textOf('health.verdict.away-detail', { age: { elapsedSinceMs: seenMs }, was })];
  const verdict = { tone: 'unknown', headline: textOf('health.verdict.away'), detail };
  return { ...rest, connected: false, report: { ...report, verdict }, lastVerdict: report.verdict };
}

/** Returns a text that changes if a manager should hear of it at once. The figures within sentences can wait. */
export function urgentPart({ verdict, conditions, ...rest }: SiteReport): string {
  const codes = conditions.map(({ code, subject, severity }) => [code, subject, severity]);
  return JSON.stringify([verdict?.tone, verdict?.headline, codes, rest]);
}

const tones: ReadonlySet<string> = new Set(Object.values(siteTones));
const instants = /^(?:since|elapsedSince|remainingUntil|at|atSecond)Ms$/;
/** What `Date` can hold. */
const latestMs = 8.64e15;

/** Returns a received report within the limits, and with its times moved to our clock. */
export function acceptReport(received: SiteReport, behindMs: number): SiteReport {
  const report = JSON.parse(JSON.stringify(received), (key, value: unknown) =>
    instants.test(key) ? Math.min(Math.max(0, Number(value) + behindMs), latestMs) : (value ?? 0),
  ) as SiteReport;
  const { tone = '', headline, detail = [] } = report.verdict ?? {};
  return {
    ...report,
    verdict: {
      tone: tones.has(tone) ? tone : 'unknown',
      headline,
      detail: detail.slice(0, maxConditions),
    },
    conditions: report.conditions.slice(0, maxConditions),
    syncers: distinct(report.syncers, ({ node }) => node).slice(0, maxSyncers),
    peers: distinct(report.peers, ({ site }) => site).slice(0, maxPeers),
  };
}

function distinct<Row>(rows: readonly Row[], keyOf: (row: Row) => string): Row[] {
  return [...new Map(rows.map((row) => [keyOf(row), row])).values()];
}
