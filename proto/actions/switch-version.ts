// What an upgrade and going back have in common: the syncers of a site switch to another version one at a time, the leader
// last, and each is confirmed after its trial. daemon/upgrade/README.md has the other side.

import { listOf } from '../control/held-facts.ts';
import { SyncerError } from '../errors.ts';
import type {
  ManifestSignature,
  SignedManifest,
  UndoneUpgrade,
  UpgradeState,
} from '../gen/syncer/control/v1/upgrade.ts';
import type { Order } from '../program/order.ts';
import { isPassing, persist } from '../program/send.ts';
import { regressionText, undoneText } from '../program/upgrade-text.ts';
import { renderText } from '../status/health.ts';
import type { Translate } from '../text/translate.ts';
import { codeOf, type Daemon, type Report, type Site, type Summary } from './action.ts';
import { nodesOf, syncersOf } from './syncers.ts';

export const defaultObserveMs = 120_000;
/** A trial ends after five minutes, and a start may take one. */
export const longestObserveMs = 180_000;
/** The check, the trial, and the start of the former version. */
const outcomeMs = 600_000;

/** Signs with the upgrade key. */
export type SignOrder = (order: Order) => Promise<ManifestSignature>;

export interface Step {
  readonly node: string;
  readonly daemon: Daemon;
  readonly from: string;
  readonly version: string;
}

export interface Survey {
  readonly syncers: readonly { node: string; daemon: Daemon; state: UpgradeState }[];
  readonly away: readonly string[];
  readonly isRegistryAway: boolean;
  readonly hasCalls: boolean;
}

interface Switching {
  /** How long the first syncer has to stay healthy. */
  readonly observeMs: number;
  /** Absent for going back. */
  readonly signed?: SignedManifest;
  /** A syncer ignores an order that it does not need. */
  readonly signOrder?: SignOrder | undefined;
  /** Sends a syncer what it lacks, and returns the bytes. */
  readonly send?: (site: Site, node: string) => Promise<number>;
}

/** `unconfirmed`: the syncer has not answered any more, or a person has interrupted. */
type Outcome = 'upgraded' | 'unconfirmed' | 'restarted' | UndoneUpgrade;

export type Switched = Awaited<ReturnType<typeof switchSyncers>>;

/** Returns the syncers in the order of their turns. */
export async function survey(site: Site): Promise<Survey> {
  const all = (await syncersOf(site)).toReversed();
  const syncers: Survey['syncers'][number][] = [];
  for (const { node, daemon } of all) {
    if (daemon === undefined) continue;
    const state = await daemon.upgradeState({}).catch((error: unknown) => {
      const isOlder = ['control.unsupported', 'manage.too-old'].includes(codeOf(error) ?? '');
      throw isOlder ? new SyncerError('upgrade.unsupported', { installation: 'older' }) : error;
    });
    syncers.push({ node, daemon, state });
  }
  const { registry, peers } = await site.daemon.state({});
  return {
    syncers,
    away: nodesOf(all.filter(({ daemon }) => daemon === undefined)),
    isRegistryAway: (registry?.kind ?? 'none') !== 'none' && registry?.state !== 'answering',
    hasCalls: peers?.calls !== undefined,
  };
}

export function unreachedLines(away: readonly string[], t: Translate): string[] {
  return away.length > 0 ? [t('action.unreached', { nodes: listOf(away, t) })] : [];
}

export function describeRisks(
  { away, isRegistryAway, hasCalls }: Omit<Survey, 'syncers'>,
  t: Translate,
): Pick<Summary, 'warnings' | 'kind'> {
  return {
    warnings: [
      ...unreachedLines(away, t),
      ...(isRegistryAway ? [t('action.upgrade.no-registry')] : []),
      ...(hasCalls ? [t('action.upgrade.calls')] : []),
    ],
    kind: isRegistryAway ? 'risky' : undefined,
  };
}

export async function switchSyncers(
  site: Site,
  { steps, away }: { readonly steps: readonly Step[]; readonly away: readonly string[] },
  how: Switching,
) {
  const upgraded: string[] = [];
  let [outcome, sentBytes]: [Outcome, number] = ['upgraded', 0];
  for (const step of steps) {
    const at = { ...site, daemon: step.daemon };
    if (step.from !== step.version) sentBytes += (await how.send?.(at, step.node)) ?? 0;
    const isFirst = site.isLater !== true && upgraded.length === 0;
    outcome = await switchAndConfirm(at, step, { ...how, observeMs: isFirst ? how.observeMs : 0 });
    if (outcome !== 'upgraded') break;
    upgraded.push(step.node);
  }
  const [failed, ...left] = nodesOf(steps.slice(upgraded.length));
  const version = steps[0]?.version ?? '';
  return { version, upgraded, sentBytes, failed, outcome, left: [...left, ...away] };
}

export function reportSwitch(
  { version, upgraded, failed: node, outcome, left }: Switched,
  t: Translate,
): Report {
  const done = { count: upgraded.length, nodes: listOf(upgraded, t), version };
  return {
    isIncomplete: node !== undefined || left.length > 0,
    lines: [
      ...(upgraded.length > 0 ? [t('action.upgrade.done', done)] : []),
      ...(node === undefined
        ? []
        : typeof outcome === 'string'
          ? [t('action.upgrade.not-done', { node, outcome })]
          : [t('action.upgrade.undone', { node, why: renderText(undoneText(outcome), t, 0) })]),
      ...(left.length > 0 ? [t('action.left', { nodes: listOf(left, t) })] : []),
    ],
  };
}

/** Each round acts on what the syncer says of itself, so a lost answer does no harm. */
async function switchAndConfirm(
  site: Site,
  { node, from, version }: Step,
  { signed, signOrder, observeMs }: Switching,
): Promise<Outcome> {
  const { daemon, onProgress } = site;
  const before = await persist(site, () => daemon.upgradeState({}));
  let hasSwitched = before.trial !== undefined;
  let wasOnTrial = hasSwitched;
  const round = async (): Promise<Outcome | undefined> => {
    const state = await daemon.upgradeState({}).catch((error: unknown) => {
      if (wasOnTrial) onProgress?.((t) => t('action.upgrade.silent', { node }));
      throw error;
    });
    const { version: running, startedMs, switching, trial, undone, challenge } = state;
    if (trial !== undefined) {
      wasOnTrial = true;
      const { regressions, healthyMs } = trial;
      const seconds = Math.ceil((observeMs - healthyMs) / 1_000);
      if (regressions !== undefined) {
        const why = regressionText(regressions);
        onProgress?.((t) => t('action.upgrade.waiting', { node, why: renderText(why, t, 0) }));
      } else if (seconds > 0) onProgress?.((t) => t('action.upgrade.observing', { node, seconds }));
      else await daemon.confirmUpgrade({ version });
    } else if (running === version) return 'upgraded';
    else if (startedMs !== before.startedMs) return undone ?? 'restarted';
    else if (!switching) {
      onProgress?.((t) => t('action.upgrade.checking', { node }));
      // All but the challenge is from the plan, so a stolen site gets no order for another.
      const signature = await signOrder?.({ site: site.name, node, from, to: version, challenge });
      await daemon.startUpgrade({
        ...(signed && { signed }),
        ...(signature && { order: { challenge, signature } }),
      });
      hasSwitched = true;
      onProgress?.((t) => t('action.upgrade.starting', { node }));
    }
    return undefined;
  };
  return persist(site, round, outcomeMs).catch((error: unknown) => {
    const isRefusal = codeOf(error) === 'upgrade.busy' && !hasSwitched;
    if (!isRefusal && (isPassing(error) || codeOf(error) === 'request.cancelled'))
      return 'unconfirmed';
    throw error;
  });
}
