// Waits until the daemon reports its first sync, with the wizard's checklist.

import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import {
  checklist,
  hasOtherSyncer,
  judgeChecklist,
  unreadBy,
  type ChecklistFacts,
} from '../../../proto/setup/checklist.ts';
import { having } from '../../../proto/status/conditions.ts';
import { withVersion } from '../../../proto/status/registry-name.ts';
import { siteStates } from '../../../proto/status/site-state.ts';
import { connectedNames, isWorkstation } from '../../../proto/status/workstation.ts';
import type { MessageKey, Translate } from '../../../proto/text/translate.ts';
import { driverNames } from '../../registry/driver-names.ts';
import { sleep } from '../../support/clock.ts';
import type { Dialogue } from './dialogue.ts';
import type { LocalDaemon } from './local-daemon.ts';

const pollIntervalMs = 500;
const defaultWaitMs = 120_000;
/** A site is only shown as catching up once its copies have been due for a second. */
const confirmMs = 1_500;

type Role = ChecklistFacts['role'];
export type Progress = ReturnType<typeof progressOf>;

/** Without `waitMs`, it goes on for as long as copies arrive. */
export async function awaitFirstSync(
  dialogue: Dialogue,
  daemon: Pick<LocalDaemon, 'call'>,
  role: Role,
  waitMs: number | undefined,
): Promise<Progress> {
  const { io, t } = dialogue.session;
  let sinceMs = io.clock.monotonicMs();
  let mostCopies = 0;
  let wasDone = false;
  for (;;) {
    const progress = progressOf(await daemon.call('getState', { strict: true }), role, t);
    const copies = progress.state.figures?.foreignInstances ?? 0;
    if (waitMs === undefined && copies > mostCopies)
      [mostCopies, sinceMs] = [copies, io.clock.monotonicMs()];
    const { isDone } = progress;
    if (isDone && (wasDone || role !== 'joiner')) return progress;
    if (!isDone && io.clock.monotonicMs() - sinceMs >= (waitMs ?? defaultWaitMs)) return progress;
    if (!isDone) dialogue.say('pending', t('cli.setup.waiting'));
    wasDone = isDone;
    // After an interrupt, the next request rejects.
    await sleep(io.clock, isDone ? confirmMs : pollIntervalMs, io.interrupt).catch(() => undefined);
  }
}

function progressOf(state: State, role: Role, t: Translate) {
  const { kind = '', version = '' } = state.registry ?? {};
  const isBuiltIn = driverNames.some((name) => name === kind);
  const facts: ChecklistFacts = {
    state,
    role,
    isWorkstation: isWorkstation(state),
    isBusy: false,
    portFailure: undefined,
    joinFailure: undefined,
    registryName: withVersion(
      isBuiltIn ? t(`ui.registry-kind.${kind}` as MessageKey) : kind,
      version,
    ),
    sample: undefined,
  };
  const ticks = checklist(facts, t);
  // A registry that waits for its applications is read and written all the same.
  const isWaiting = state.summary?.conditions.some(having('effect', 'doubts')) === true;
  const needed = isWaiting ? ['ports'] : ['registry', 'ports'];
  const works = ticks.every(({ id, tone }) => tone === 'good' || !needed.includes(id));
  const isDone = works && hasSynced(state, role);
  // Once this machine has synced, an open line is about another site.
  return {
    state,
    ticks,
    isDone,
    verdict: isDone ? judgeChecklist([], facts) : ('problem' as const),
  };
}

/** A site that is away does not count: in a large pool, there always is one. */
function hasSynced(state: State, role: Role): boolean {
  if (role === 'founder') return true;
  if (role === 'replica') return hasOtherSyncer(state);
  const connected = siteStates(state).filter(({ peer }) => peer?.link === 'connected');
  if (connected.length === 0) return connectedNames(state).length > 0;
  return (
    connected.every(({ tone }) => tone !== 'busy') &&
    unreadBy(state).every(({ tone }) => tone !== 'good') &&
    connected.some(
      ({ peer, tone }) => ['good', 'paused', 'held'].includes(tone) || (peer?.copies ?? 0) > 0,
    )
  );
}
