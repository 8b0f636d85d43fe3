// Upgrades the syncers of a site from afar, and ends a key or a warning of such upgrades.

import { SyncerError } from '../errors.ts';
import type { SignedManifest, UpgradeState } from '../gen/syncer/control/v1/upgrade.ts';
import { isNewer, type Program } from '../program/manifest.ts';
import { bytesOf, sendFiles } from '../program/send.ts';
import { codeOf, defineAction, type Daemon, type Site } from './action.ts';
import { ownRank } from './run.ts';
import {
  describeRisks,
  reportSwitch,
  survey,
  switchSyncers,
  unreachedLines,
  type SignOrder,
  type Step,
  type Survey,
} from './switch-version.ts';
import { nodesOf, syncersOf } from './syncers.ts';

export interface Release {
  readonly program: Program;
  readonly signed: SignedManifest;
  /** Set if the key is at hand. A syncer that has gone back from this version needs it. */
  readonly signOrder?: SignOrder | undefined;
  /** How long the first syncer has to stay healthy. */
  readonly observeMs: number;
  /** Also at a site whose registry is down, where the trial proves little. */
  readonly anyway?: boolean;
}

/** `bytes`: before compression. */
type UpgradeStep = Step & { readonly bytes: number };

export const upgrade = (release: Release) => {
  const { program, signed } = release;
  const { version } = program;
  const isSkipped = (plan: { steps: readonly Step[]; isRegistryAway: boolean }): boolean =>
    plan.isRegistryAway &&
    release.anyway !== true &&
    plan.steps.some((one) => one.from !== version);
  const send = (at: Site, node: string) =>
    sendFiles(
      at,
      program,
      () => at.daemon.offerUpgrade({ signed, dryRun: false }),
      (percent) => at.onProgress?.((t) => t('action.upgrade.sending', { node, percent })),
    );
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
      const { syncers, ...facts } = await survey(site);
      const steps: UpgradeStep[] = [];
      try {
        for (const syncer of syncers) steps.push(...(await stepsAt(syncer, release)));
        return { steps, ...facts, hasOwnWay: false };
      } catch (error) {
        if (!hasOwnWay(site, error)) throw error;
        return { steps: [], ...facts, hasOwnWay: true };
      }
    },
    describe(plan, t) {
      const { steps, away } = plan;
      if (plan.hasOwnWay) return { lines: [t('action.upgrade.own-way')], kind: 'skipped' };
      if (steps.length === 0 && away.length > 0)
        return { lines: unreachedLines(away, t), kind: 'refused' };
      if (steps.length === 0)
        return { lines: [t('action.upgrade.current', { version })], kind: 'skipped' };
      if (isSkipped(plan)) return { lines: [t('action.upgrade.skipped')], kind: 'refused' };
      const lines = steps.map(({ node, from, bytes }) => {
        const [isOnTrial, megabytes] = [from === version, Math.ceil(bytes / 1e6)];
        return t('action.upgrade.plan', { node, from, version, isOnTrial, megabytes });
      });
      return { lines, ...describeRisks(plan, t) };
    },
    // A registry may fail while earlier sites have their turns.
    effects: (plan) => [['skipped', Number(isSkipped(plan))]],
    apply: (site, plan) => switchSyncers(site, plan, { ...release, send }),
    report: reportSwitch,
  });
};

/** Returns none if the syncer has that version. Rejects with the reason why it would refuse it. */
async function stepsAt(
  { node, daemon, state: { version: from, trial, abandoned } }: Survey['syncers'][number],
  { program: { version }, signed, signOrder }: Release,
): Promise<UpgradeStep[]> {
  if (from === version) return trial ? [{ node, daemon, from, version, bytes: 0 }] : [];
  const missing = await daemon.offerUpgrade({ signed, dryRun: true });
  if (signOrder === undefined && abandoned !== undefined && !isNewer(version, abandoned))
    throw new SyncerError('upgrade.abandoned', { version, abandoned });
  return [{ node, daemon, from, version, bytes: bytesOf(missing) }];
}

/** Among several sites, a desktop program and the manager's own machine are upgraded where they are, and are no failure. */
function hasOwnWay({ rank }: Site, error: unknown): boolean {
  if (rank === undefined || codeOf(error) !== 'upgrade.unsupported') return false;
  return rank === ownRank || (error as SyncerError).parameters.installation === 'desktop';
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
