// The list at the end of the wizard and of `syncer setup`. A line is only ticked off by what the running daemon reports.

import type { Condition, State } from '../gen/syncer/control/v1/control.ts';
import { renderText } from '../status/health.ts';
import type { Translate } from '../text/translate.ts';
import { factsOf } from '../status/conditions.ts';
import { siteStates, type SiteState } from '../status/site-state.ts';
import { connectedNames } from '../status/workstation.ts';

export type TickId = 'registry' | 'ports' | 'pool' | 'copy' | 'replica';

type Tone = 'good' | 'busy' | 'warn' | 'bad' | 'unknown' | 'off';
type Failure = Pick<Tick, 'text' | 'remedy'>;

export interface Tick {
  readonly id: TickId;
  readonly tone: Tone;
  readonly text: string;
  readonly remedy: string;
}

export interface ChecklistFacts {
  /** Of the daemon that has these answers; undefined while none answers. */
  readonly state: State | undefined;
  readonly role: 'founder' | 'joiner' | 'replica';
  readonly isWorkstation?: boolean;
  /** Whether the syncer is still starting or joining. */
  readonly isBusy: boolean;
  /** Why the process has ended, if a port is the reason. */
  readonly portFailure: Failure | undefined;
  readonly joinFailure: Failure | undefined;
  /** Kind and version. */
  readonly registryName: string;
  /** One of the copies, once it has been looked up. */
  readonly sample: { readonly service: string; readonly site: string } | undefined;
}

type Finding = Omit<Tick, 'id'>;
type Judge = (state: State, facts: ChecklistFacts, t: Translate) => Finding;

const found = (tone: Tone, text: string): Finding => ({ tone, text, remedy: '' });

/** Whether the condition explains why that line is not ticked off. One without a line is said at the last line. */
function explains(condition: Condition, id: TickId): boolean {
  const { step = 'copy' } = factsOf(condition);
  return step === id || (step === 'replica' && id === 'copy');
}

const judges: Readonly<Record<TickId, Judge>> = {
  registry({ registry, figures }, { registryName: name }, t) {
    if (registry?.state !== 'answering') return found('busy', t('ui.wizard.tick.reading'));
    const isWritten = (figures?.foreignInstances ?? 0) > 0;
    return found('good', t(isWritten ? 'ui.wizard.tick.written' : 'ui.wizard.tick.read', { name }));
  },

  ports({ members, links, identity, pool }, _, t) {
    const own = members?.members.find(({ self }) => self);
    if (own === undefined) return found('busy', t('ui.wizard.tick.opening'));
    const ports = { gossip: String(own.port), rpc: own.tags['syncer-rpc-port'] ?? '?' };
    if (pool?.standing === 'local') return found('good', t('ui.wizard.tick.local', ports));
    // Other sites reach it through a tunnel, not at its ports.
    if (identity?.dialsOut === true) return found('good', t('ui.wizard.tick.dials-out'));
    // With `push` this syncer has made the connection, which says nothing about its own ports.
    const caller = links?.links.find(
      ({ from, transport }) => from === identity?.cluster && transport === 'subscribe',
    );
    return caller === undefined
      ? found('good', t('ui.wizard.tick.listening', ports))
      : found('good', t('ui.wizard.tick.reached', { ...ports, site: caller.to }));
  },

  pool(state, { role, isBusy }, t) {
    const isIn = role === 'replica' ? hasOtherSyncer(state) : connectedNames(state).length > 0;
    if (isBusy || (!isIn && role !== 'founder')) return found('busy', t('ui.wizard.tick.joining'));
    const securityMode = state.pool?.standing ?? '';
    if (!isIn && state.pool?.sites.some((site) => site !== state.identity?.cluster) === true)
      return found('warn', t('ui.wizard.tick.others-away'));
    if (!isIn)
      return found(
        'good',
        t(`ui.wizard.tick.${securityMode === 'open' ? 'founded-open' : 'founded'}`),
      );
    const isClosed = ['closed', 'own'].includes(securityMode);
    return found('good', t(isClosed ? 'ui.wizard.tick.joined-tls' : 'ui.wizard.tick.joined-open'));
  },

  copy(state, { role, sample, isBusy }, t) {
    const count = state.figures?.foreignInstances ?? 0;
    if (count > 0) {
      return sample === undefined
        ? found('good', t('ui.wizard.tick.copies', { count }))
        : found('good', t('ui.wizard.tick.copy', { ...sample, more: count - 1 }));
    }
    const peers = connectedSites(state);
    if (isBusy || peers.length === 0) {
      return found(
        'unknown',
        t(role === 'founder' ? 'ui.wizard.tick.alone' : 'ui.wizard.tick.later'),
      );
    }
    const isEmpty = peers.every(
      ({ instances, provenEqualMs }) => instances === 0 && provenEqualMs !== undefined,
    );
    return isEmpty
      ? found('off', t('ui.wizard.tick.nothing-shared'))
      : found('busy', t('ui.wizard.tick.copying'));
  },

  replica(state, { isBusy }, t) {
    return !isBusy && hasOtherSyncer(state)
      ? found('good', t('ui.wizard.tick.standing-by', { site: state.identity?.cluster ?? '' }))
      : found('unknown', t('ui.wizard.tick.later'));
  },
};

export function checklist(facts: ChecklistFacts, t: Translate): readonly Tick[] {
  const ids: readonly TickId[] =
    facts.isWorkstation === true
      ? ['ports', 'pool']
      : facts.role === 'replica'
        ? ['ports', 'pool', 'replica']
        : ['registry', 'ports', 'pool', 'copy'];
  return ids.map((id) => ({ id, ...findingOf(id, facts, t) }));
}

function findingOf(id: TickId, facts: ChecklistFacts, t: Translate): Finding {
  const { state, portFailure, joinFailure } = facts;
  const failure = id === 'ports' ? portFailure : id === 'pool' ? joinFailure : undefined;
  if (failure !== undefined) return { tone: 'bad', ...failure };
  if (state === undefined) return found('unknown', t('ui.wizard.tick.later'));
  const finding = judges[id](state, facts, t);
  const cause = state.summary?.conditions.find(
    (one) =>
      explains(one, id) &&
      // A warning about a third site does not take a tick away.
      (one.severity === 'error' || (one.severity === 'warning' && finding.tone !== 'good')),
  );
  return cause === undefined ? finding : explained(cause, state.nowMs, t);
}

function explained({ severity, text, remedy }: Condition, nowMs: number, t: Translate): Finding {
  const [said = '', advice = ''] = [text, remedy].map((one) => one && renderText(one, t, nowMs));
  return { tone: severity === 'error' ? 'bad' : 'warn', text: said, remedy: advice };
}

export function connectedSites({ peers }: State) {
  return (peers?.peers ?? []).filter(({ link }) => link === 'connected');
}

export function hasOtherSyncer({ members, identity }: State): boolean {
  return (members?.members ?? []).some(
    ({ self, cluster, status }) => !self && cluster === identity?.cluster && status === 'alive',
  );
}

export type ChecklistVerdict = 'starting' | 'problem' | 'alone' | 'joined' | 'in-sync' | 'replica';

/** Returns the connected sites of a closed pool that do not receive our export. Elsewhere, one way may be intended. */
export function unreadBy(state: State): readonly SiteState[] {
  if (state.pool?.standing !== 'closed') return [];
  return siteStates(state).filter(({ inward, outward }) => inward.flows && !outward.flows);
}

/** Sums the list up. "In sync" needs the daemon's own summary, which only knows of a missing reader after a while. */
export function judgeChecklist(
  ticks: readonly Tick[],
  { state, role }: ChecklistFacts,
): ChecklistVerdict {
  if (ticks.some(({ tone }) => tone === 'bad' || tone === 'warn')) return 'problem';
  if (state === undefined || ticks.some(({ tone }) => tone === 'busy')) return 'starting';
  if (role === 'replica') return 'replica';
  if (connectedNames(state).length === 0) return 'alone';
  const { overall } = state.summary ?? {};
  // The verdict is about the connected sites, so one that is away on purpose does not count.
  const isOnlyAway =
    overall === 'paused' && siteStates(state).every(({ tone }) => ['good', 'off'].includes(tone));
  return (overall === 'in-sync' || isOnlyAway) && unreadBy(state).length === 0
    ? 'in-sync'
    : 'joined';
}
