// States of the daemon for the tests of what is derived from them.

import { Condition, Link, Member, Peer, State } from '../gen/syncer/control/v1/control.ts';
import { conditionTable, type HealthCode } from './condition-table.ts';
import { having } from './conditions.ts';
import { textOf } from './health.ts';

/** 16:52 by the clock of this machine. */
export const nowMs = new Date(2026, 0, 5, 16, 52).getTime();

/** Returns a site that is in sync, unless `changes` say otherwise. */
export function peerOf(site: string, changes: Partial<Peer> = {}): Peer {
  const lag = { windowSeconds: 300, samples: 9, p50Ms: 84, worstMs: 410, p50ErrorMs: 2 };
  const well = { cluster: site, link: 'connected', originHealth: 'healthy', copies: 10, lag };
  return { ...Peer.fromPartial(well), ...changes };
}

/** Returns a condition that began 252 s ago. Its text names its code and subject. */
export function conditionOf(code: HealthCode, subject = ''): Condition {
  return Condition.fromPartial({
    code,
    subject,
    severity: conditionTable[code].severity,
    sinceMs: nowMs - 252_000,
    text: textOf('reason.verbatim', { text: `${code} ${subject}`.trim() }),
  });
}

export interface Situation {
  readonly peers?: readonly Peer[];
  readonly conditions?: readonly Condition[];
  /** The states of our export, by site. By default `connected`. */
  readonly outward?: Readonly<Record<string, string>>;
  readonly members?: readonly Partial<Member>[];
}

/** Returns the state of the site `beijing`. */
export function stateOf({
  peers = [],
  conditions = [],
  outward = {},
  members = [],
}: Situation): State {
  const fault = conditions.find(having('area', 'registry'));
  return State.fromPartial({
    nowMs,
    identity: { cluster: 'beijing', node: 'beijing-1' },
    summary: { overall: fault === undefined ? 'in-sync' : 'unknown', conditions: [...conditions] },
    registry: {
      state: fault === undefined ? 'answering' : 'unknown',
      reason: fault?.code.slice('registry-'.length) ?? '',
    },
    figures: {
      pausedAll: conditions.some(({ code }) => code === 'paused-all'),
      foreignInstances: peers.reduce((sum, { copies }) => sum + copies, 0),
    },
    peers: { peers: [...peers] },
    links: {
      links: peers.map(({ cluster: to }) =>
        Link.fromPartial({ from: 'beijing', to, state: outward[to] ?? 'connected' }),
      ),
    },
    members: { members: members.map((member) => Member.fromPartial(member)) },
  });
}
