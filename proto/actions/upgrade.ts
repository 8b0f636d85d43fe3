// Upgrades the syncers of a site from afar, one at a time, and the leader last. daemon/upgrade/README.md has the other side.

import { listOf } from '../control/held-facts.ts';
import { SyncerError } from '../errors.ts';
import type {
  SignedManifest,
  UndoneUpgrade,
  UpgradeState,
} from '../gen/syncer/control/v1/upgrade.ts';
import type { Program } from '../program/manifest.ts';
import { bytesOf, isPassing, persist, sendFiles } from '../program/send.ts';
import { regressionText, undoneText } from '../program/upgrade-text.ts';
import { renderText } from '../status/health.ts';
import { codeOf, defineAction, type Daemon, type Site } from './action.ts';
import { nodesOf, syncersOf } from './syncers.ts';

export const defaultObserveMs = 120_000;
/** A trial ends after five minutes, and a start may take one. */
export const longestObserveMs = 180_000;
/** The check, the trial, and the start of the former version. */
const outcomeMs = 600_000;

export interface Release {
  readonly program: Program;
  readonly signed: SignedManifest;
  /** How long the first syncer has to stay healthy. */
  readonly observeMs: number;
}

interface Step {
  readonly node: string;
  readonly daemon: Daemon;
  readonly from: string;
  /** Before compression. */
  readonly bytes: number;
}

/** `unconfirmed`: the syncer has not answered any more, or a person has interrupted. */
type Outcome = 'upgraded' | 'unconfirmed' | 'restarted' | UndoneUpgrade;

export const upgrade = (release: Release) => {
  const { version } = release.program;
  return defineAction({
    method: 'startUpgrade',
    asks: true,
    isRollOut: true,
    heading: (t) => ({
      title: t('action.upgrade.title', { version }),
      about: t('action.upgrade.about'),
      verb: t('action.upgrade.verb'),
    }),
    async plan(site: Site) {
      const steps: Step[] = [];
      const away: string[] = [];
      for (const { node, daemon } of (await syncersOf(site)).toReversed()) {
        if (daemon === undefined) away.push(node);
        else steps.push(...(await stepsAt(daemon, node, release)));
      }
      const state = steps.length === 0 ? undefined : await site.daemon.state({});
      const { kind = 'none', state: registry } = state?.registry ?? {};
      const isRegistryAway = kind !== 'none' && registry !== 'answering';
      return { steps, away, isRegistryAway, hasCalls: state?.peers?.calls !== undefined };
    },
    describe({ steps, away, isRegistryAway, hasCalls }, t) {
      const unreached = away.length > 0 ? [t('action.unreached', { nodes: listOf(away, t) })] : [];
      if (steps.length === 0 && away.length > 0) return { lines: unreached, kind: 'refused' };
      if (steps.length === 0)
        return { lines: [t('action.upgrade.current', { version })], kind: 'skipped' };
      return {
        lines: steps.map(({ node, from, bytes }) =>
          t('action.upgrade.plan', {
            node,
            from,
            version,
            isOnTrial: from === version,
            megabytes: Math.ceil(bytes / 1e6),
          }),
        ),
        warnings: [
          ...unreached,
          ...(isRegistryAway ? [t('action.upgrade.no-registry')] : []),
          ...(hasCalls ? [t('action.upgrade.calls')] : []),
        ],
        kind: isRegistryAway ? 'risky' : undefined,
      };
    },
    async apply(site, { steps, away }) {
      const upgraded: string[] = [];
      let [outcome, sentBytes]: [Outcome, number] = ['upgraded', 0];
      for (const { node, daemon, from } of steps) {
        const at = { ...site, daemon };
        const offer = () => daemon.offerUpgrade({ signed: release.signed, dryRun: false });
        const onProgress = (percent: number) =>
          site.onProgress?.((t) => t('action.upgrade.sending', { node, percent }));
        if (from !== version) sentBytes += await sendFiles(at, release.program, offer, onProgress);
        const isFirst = site.isLater !== true && upgraded.length === 0;
        outcome = await switchAndConfirm(at, node, release, isFirst ? release.observeMs : 0);
        if (outcome !== 'upgraded') break;
        upgraded.push(node);
      }
      const [failed, ...left] = nodesOf(steps.slice(upgraded.length));
      return { version, upgraded, sentBytes, failed, outcome, left: [...left, ...away] };
    },
    report: ({ upgraded, failed: node, outcome, left }, t) => ({
      isIncomplete: node !== undefined || left.length > 0,
      lines: [
        ...(upgraded.length > 0
          ? [
              t('action.upgrade.done', {
                count: upgraded.length,
                nodes: listOf(upgraded, t),
                version,
              }),
            ]
          : []),
        ...(node === undefined
          ? []
          : typeof outcome === 'string'
            ? [t('action.upgrade.not-done', { node, outcome })]
            : [t('action.upgrade.undone', { node, why: renderText(undoneText(outcome), t, 0) })]),
        ...(left.length > 0 ? [t('action.left', { nodes: listOf(left, t) })] : []),
      ],
    }),
  });
};

/** Returns none if the syncer has that version. Rejects with the reason why it would refuse it. */
async function stepsAt(daemon: Daemon, node: string, release: Release): Promise<Step[]> {
  const { version: from, trial } = await daemon.upgradeState({}).catch((error: unknown) => {
    const isOlder = ['control.unsupported', 'manage.too-old'].includes(codeOf(error) ?? '');
    throw isOlder ? new SyncerError('upgrade.unsupported', { installation: 'older' }) : error;
  });
  if (from === release.program.version) return trial ? [{ node, daemon, from, bytes: 0 }] : [];
  const missing = await daemon.offerUpgrade({ signed: release.signed, dryRun: true });
  return [{ node, daemon, from, bytes: bytesOf(missing) }];
}

/** Each round acts on what the syncer says of itself, so a lost answer does no harm. */
async function switchAndConfirm(
  site: Site,
  node: string,
  { program: { version }, signed }: Release,
  observeMs: number,
): Promise<Outcome> {
  const { daemon, onProgress } = site;
  const before = await persist(site, () => daemon.upgradeState({}));
  let hasSwitched = before.trial !== undefined;
  const round = async (): Promise<Outcome | undefined> => {
    const { version: running, startedMs, switching, trial, undone } = await daemon.upgradeState({});
    if (trial !== undefined) {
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
      await daemon.startUpgrade({ signed });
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

/** Ends the trust in a key at all syncers of a site. What they already run stays. */
export const revokeUpgradeKey = (key: string) =>
  defineAction({
    method: 'revokeUpgradeKey',
    asks: true,
    heading: (t) => ({ title: t('action.upgrade.revoke-title'), verb: t('ui.invite.revoke') }),
    plan: (site: Site) => syncersWhere(site, ({ keys }) => keys.includes(key)),
    describe: (syncers, t) => ({
      lines: [t('action.upgrade.revoke', { count: syncers.length })],
      warnings: syncers.some(({ state }) => state.keys.length === 1)
        ? [t('action.upgrade.last-key')]
        : [],
      kind: syncers.length === 0 ? 'skipped' : undefined,
    }),
    async apply(_site, syncers) {
      // The replicas share their revocations, so one that is away learns of it later.
      for (const { daemon } of syncers) await daemon.revokeUpgradeKey({ key });
      return { nodes: nodesOf(syncers) };
    },
    report: (_result, t) => ({ lines: [t('action.upgrade.revoked')] }),
  });

/** Ends the warning `upgrade-undone` at all syncers of a site. */
export const dismissUpgrade = () =>
  defineAction({
    method: 'dismissTrial',
    heading: (t) => ({
      title: t('action.upgrade.dismiss-title'),
      verb: t('health.action.dismiss'),
    }),
    plan: (site: Site) => syncersWhere(site, ({ undone }) => undone !== undefined),
    describe: (syncers, t) => ({
      lines: [t('action.upgrade.dismiss', { count: syncers.length })],
      kind: syncers.length === 0 ? 'skipped' : undefined,
    }),
    async apply(_site, syncers) {
      for (const { daemon } of syncers) await daemon.dismissTrial({});
      return { nodes: nodesOf(syncers) };
    },
    report: (_result, t) => ({ lines: [t('ui.overview.trial-dismissed')] }),
  });

async function syncersWhere(site: Site, fits: (state: UpgradeState) => boolean) {
  const found: { node: string; daemon: Daemon; state: UpgradeState }[] = [];
  for (const { node, daemon } of await syncersOf(site)) {
    const state = await daemon?.upgradeState({});
    if (daemon !== undefined && state !== undefined && fits(state))
      found.push({ node, daemon, state });
  }
  return found;
}
