// The state at a follower. Only the leader writes, measures delays and has the reports of all other sites, so the site's
// part comes from there, and the machine's part from here.

import type { Condition, State, Summary } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import { factsOf, having } from '../../../proto/status/conditions.ts';
import { worstFirst } from '../../monitor/health/assess.ts';
import { condition } from '../../monitor/health/condition.ts';
import { siteCalls } from './calls/state.ts';
import type { ControlBackend } from './ports.ts';
import { statusAt, viewState } from './state-view.ts';

/** By then a frozen leader has usually been replaced. */
const leaderTimeoutMs = 3_000;
const isOfMachine = having('isOfMachine', true);
const isOfConfig = having('area', 'config', 'rules');

/** Returns the same state of the site at every replica. A follower whose leader does not answer says so. */
export async function viewSiteState(backend: ControlBackend): Promise<State> {
  const state = await withLeader(backend);
  if (state.peers?.calls === undefined || backend.replicaCalls === undefined) return state;
  return { ...state, peers: { ...state.peers, calls: await siteCalls(backend) } };
}

async function withLeader(backend: ControlBackend): Promise<State> {
  const { replicaCalls } = backend;
  const own = viewState(backend);
  const leader = replicaCalls?.otherLeader();
  if (replicaCalls === undefined || leader === undefined) return own;
  const state = await replicaCalls.call(leader, 'getState', { strict: true }, leaderTimeoutMs).then(
    (leading) => mergeStates(own, leading),
    () => withoutLeader(own, leader),
  );
  const { overall } = statusAt(backend, state);
  return { ...state, summary: state.summary && { ...state.summary, overall } };
}

function withoutLeader(own: State, subject: string): State {
  const { summary } = own;
  if (summary === undefined) return own;
  const { clause, ...note } = condition('follower-view', {
    subject,
    // The text of version 0.5.0 needs this value.
    values: { older: 'false' },
  });
  // Nobody here knows whether that leader still writes.
  const warned = {
    sentence: summary.sentence.concat(clause ?? []),
    conditions: [...summary.conditions, { ...note, severity: 'warning', incident: [] }].sort(
      worstFirst,
    ),
  };
  return { ...own, summary: { ...summary, ...warned } };
}

function mergeStates(own: State, leading: State): State {
  const { identity, members, pool } = own;
  // The address of the registry may differ between the machines.
  const registry = leading.registry?.state === 'answering' ? own.registry : leading.registry;
  const summary = mergeSummaries(own, leading);
  return { ...leading, identity, members, pool, registry, summary };
}

/** Adds the problems that only this replica has, because it may have to take over. */
function mergeSummaries(own: State, leading: State): Summary | undefined {
  if (own.summary === undefined || leading.summary === undefined) return own.summary;
  // The buttons of a condition about the configuration act on the file of this machine.
  const theirs = leading.summary.conditions.filter((one) => !isOfConfig(one));
  const ours = own.summary.conditions
    .filter((one) => factsOf(one).needsPerson !== true)
    .filter(
      (one) =>
        isOfMachine(one) ||
        !theirs.some(({ code, subject }) => one.code === code && one.subject === subject),
    );
  const conditions = [
    ...theirs.map((one) => (isOfMachine(one) ? withNode(one, leading) : one)),
    ...ours.map((one) => (factsOf(one).area === 'peer' ? withNode(one, own) : one)),
  ].sort(worstFirst);
  const isWorse =
    own.registry?.state !== 'answering' || ours.some(({ severity }) => severity !== 'info');
  const { sentence } = isWorse ? own.summary : leading.summary;
  const { live, ready } = own.summary;
  return { ...leading.summary, sentence, conditions, live, ready };
}

function withNode(found: Condition, { identity }: State): Condition {
  const values = { node: identity?.node ?? '', text: found.text ?? '' };
  return { ...found, text: textOf('health.at-replica', values) };
}
