// The conditions and the sentence that the daemon would derive from the figures of a scenario.

import { originCause } from '../../../daemon/monitor/health/peer-conditions.ts';
import type { Condition, Peer, Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/health.ts';
import type { Changing } from './changing.ts';

/** Returns what differs while the syncer waits for the applications of a registry that has lost its data. */
export function waitSince(startMs: number) {
  const sinceMs = startMs - 25_000;
  const values = {
    known: 'counted',
    instances: 12,
    services: 1,
    since: { elapsedSinceMs: sinceMs },
    ends: 'then',
    left: { remainingUntilMs: startMs + 95_000 },
  };
  const condition: Condition = {
    code: 'registry-waiting-for-owners',
    severity: 'warning',
    subject: '',
    sinceMs,
    text: textOf('errors.registry.waiting-for-owners.text', values),
    remedy: textOf('errors.registry.waiting-for-owners.remedy'),
    incident: [],
  };
  const sentence = [
    textOf('health.sentence.doubtful'),
    textOf('health.clause.registry-waiting', values),
  ];
  return {
    summary: { overall: 'unknown', sentence, conditions: [condition], ready: false },
    registry: { state: 'unknown', reason: 'waiting-for-owners', sinceMs },
  };
}

export function conditionsOf(peers: readonly Peer[], changing: Changing): Condition[] {
  const found: Condition[] = [];
  const say = (
    code: string,
    severity: string,
    subject: string,
    sinceMs: number | undefined,
    text: Text,
    remedy: Text,
  ): number => found.push({ code, severity, subject, sinceMs, text, remedy, incident: [] });
  for (const peer of peers) {
    const { cluster: subject } = peer;
    if (peer.link === 'silent') {
      const values = {
        subject,
        since: { elapsedSinceMs: peer.sinceMs },
        fate: 'until',
        count: peer.copies,
        left: { remainingUntilMs: peer.expiresAtMs ?? 0 },
        detail: 'none',
      };
      say(
        ...(['peer-silent', 'warning', subject, peer.sinceMs] as const),
        textOf('health.text.peer-silent', values),
        textOf('health.remedy.peer-silent', { subject }),
      );
    }
    if (peer.link === 'connecting') {
      const values = {
        subject,
        since: { elapsedSinceMs: peer.sinceMs },
        detail: peer.linkReason || 'none',
      };
      const code = peer.unheard === true ? 'peer-unheard' : 'peer-connecting';
      say(
        ...([code, 'warning', subject, peer.sinceMs] as const),
        textOf(`health.text.${code}`, values),
        textOf(`health.remedy.${code}`, { subject }),
      );
    }
    if (peer.originReason !== '') {
      const values = { subject, ...originCause(peer.originReason), count: peer.copies };
      say(
        ...(['peer-origin-unknown', 'warning', subject, undefined] as const),
        textOf('health.text.peer-origin-unknown', values),
        textOf('health.remedy.peer-origin-unknown', { subject }),
      );
    }
    if (peer.held > 0) {
      say(
        ...(['held-removals', 'warning', subject, undefined] as const),
        textOf('health.text.held-removals', { count: peer.held, clusters: subject }),
        textOf('health.remedy.held-removals'),
      );
    }
  }
  for (const [subject, pause] of changing.paused) {
    const code = subject === '' ? 'paused-all' : 'peer-paused';
    const values = {
      subject,
      begun: 'known',
      begin: { atMs: pause.sinceMs },
      ends: pause.untilMs === undefined ? 'never' : 'then',
      end: { atMs: pause.untilMs ?? 0 },
    };
    say(
      ...([code, 'info', subject, pause.sinceMs] as const),
      textOf(`health.text.${code}`, values),
      textOf(`health.remedy.${code}`, { subject }),
    );
  }
  if (changing.restartKeys.length > 0) {
    say(
      ...(['config-restart', 'info', '', undefined] as const),
      textOf('health.text.config-restart', { keys: changing.restartKeys.join(', ') }),
      textOf('health.remedy.config-restart'),
    );
  }
  return found;
}

export function summaryOf(
  peers: readonly Peer[],
  conditions: readonly Condition[],
  changing: Changing,
  medianMs: number,
): { readonly overall: string; readonly sentence: Text[] } {
  if (peers.length === 0) {
    return { overall: 'alone', sentence: [textOf('health.sentence.alone')] };
  }
  const copies = peers.reduce((sum, peer) => sum + peer.copies, 0);
  if (changing.paused.has('')) {
    return {
      overall: 'paused',
      sentence: [textOf('health.sentence.paused', { count: copies })],
    };
  }
  const good = peers.filter(
    ({ link, paused, held, pending }) =>
      link === 'connected' && !paused && held === 0 && pending === 0,
  ).length;
  if (changing.paused.size === 0 && conditions.every(({ severity }) => severity === 'info')) {
    return {
      overall: 'in-sync',
      sentence: [
        textOf('health.sentence.in-sync', { count: good }),
        textOf('health.sentence.delay', {
          median: { durationMs: medianMs },
          worst: { durationMs: medianMs * 3.7 },
        }),
      ],
    };
  }
  const silent = peers.find(({ link }) => link === 'silent');
  const clauses = [textOf('health.sentence.partly', { good, total: peers.length })];
  if (silent !== undefined) {
    clauses.push(
      textOf('health.clause.peer-silent', {
        subject: silent.cluster,
        since: { elapsedSinceMs: silent.sinceMs },
        fate: 'until',
        count: silent.copies,
        left: { remainingUntilMs: silent.expiresAtMs ?? 0 },
      }),
    );
  }
  const word = changing.paused.size > 0 ? 'paused' : 'holding';
  return { overall: silent === undefined ? word : 'degraded', sentence: clauses };
}
