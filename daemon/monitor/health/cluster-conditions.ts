// Problems with the leader of a cluster of replicas, and with the encryption of their etcd.

import type { EncryptionView } from '../../ha/etcd-member/encryption.ts';
import type { ClusterProblem, MembersDown, NoLeaderReason } from '../../ha/diagnosis.ts';
import type { FrequentChanges } from '../../ha/leader-changes.ts';
import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf, type TextValue } from '../../../proto/status/health.ts';
import { condition, type Condition } from './condition.ts';

/** The lead as a replica knows it. */
export interface LeadView {
  readonly cluster: string;
  readonly problem: ClusterProblem | undefined;
  /** How long there has been no leader, if known. */
  readonly leaderlessMs: number | undefined;
  readonly frequentChanges?: FrequentChanges | undefined;
  readonly membersDown?: MembersDown | undefined;
  readonly encryption?: EncryptionView;
}

/** A change of leader takes less than this. Only a longer gap is reported. */
const electionMs = 5_000;

/** Returns the conditions of the leadership. A normal change of leader causes none. */
export function leadConditions(view: LeadView, nowMs: number): readonly Condition[] {
  return [
    ...presentConditions(view, nowMs),
    ...memberConditions(view),
    ...unstableConditions(view),
  ];
}

function memberConditions({ membersDown }: LeadView): readonly Condition[] {
  const values = { own: membersDown?.areOwn === true ? 'yes' : 'no' };
  return (
    membersDown?.names.map((subject) => condition('etcd-member-down', { subject, values })) ?? []
  );
}

function unstableConditions({ cluster: subject, frequentChanges }: LeadView): readonly Condition[] {
  if (frequentChanges === undefined) return [];
  const { count, withinMs: durationMs } = frequentChanges;
  return [condition('leader-unstable', { subject, values: { count, time: { durationMs } } })];
}

function presentConditions(view: LeadView, nowMs: number): readonly Condition[] {
  const { problem, leaderlessMs = Number.POSITIVE_INFINITY } = view;
  if (problem === undefined) return encryptionConditions(view.encryption);
  const isChange = problem.code === 'no-leader' && problem.reason.type === 'electing';
  if (isChange && leaderlessMs < electionMs) return [];
  return [leadCondition(view.cluster, problem, view.leaderlessMs, nowMs)];
}

/** Returns the condition for a problem. */
export function leadCondition(
  site: string,
  problem: ClusterProblem,
  leaderlessMs: number | undefined,
  nowMs: number,
): Condition {
  switch (problem.code) {
    case 'waits-for-single':
      return condition(problem.code, { subject: problem.single });
    case 'etcd-away': {
      const { leader, reason } = problem;
      return condition(problem.code, { subject: leader, values: valuesOf(reason) });
    }
    case 'no-leader':
      return condition(problem.code, {
        subject: site,
        sinceMs: leaderlessMs === undefined ? undefined : nowMs - leaderlessMs,
        values: valuesOf(problem.reason),
      });
  }
}

/** A change-over that proceeds by itself causes none. */
function encryptionConditions(view: EncryptionView | undefined): readonly Condition[] {
  return view === undefined || view.nodes.length === 0 || view.reason === 'turn'
    ? []
    : [waitCondition(view)];
}

/** Returns whether etcd is encrypted, or what it waits for, as a sentence. */
export function encryptionText(view: EncryptionView): Text {
  const { encrypted, reason, nodes } = view;
  if (nodes.length > 0) return waitCondition(view).text;
  const foreign = encrypted === true ? 'foreignTls' : 'foreignPlain';
  const own = encrypted === true ? 'encrypted' : reason;
  return textOf('health.encryption', { state: reason === 'foreign' ? foreign : own });
}

function waitCondition({ encrypted, reason, nodes }: EncryptionView): Condition {
  const values = { encrypted: encrypted === true ? 'yes' : 'no', reason };
  return condition('etcd-tls-waits', { subject: nodes.join(', '), values });
}

/** All values for the texts, whatever the reason, so that none is ever missing. */
function valuesOf(reason: NoLeaderReason): Readonly<Record<string, TextValue>> {
  const none = { replicas: 0, answering: 0, members: 0, detail: '' };
  const { type, ...values } = reason;
  const all = reason.type === 'registry' && reason.all ? 'yes' : 'no';
  return { ...none, ...values, reason: type, all };
}
