// Takes the syncers of a site back to their former version, with an order of the upgrade key for each.

import { SyncerError } from '../errors.ts';
import { isNewer } from '../program/manifest.ts';
import { defineAction, type Site } from './action.ts';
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

export const goBack = (how: { readonly signOrder: SignOrder; readonly observeMs: number }) =>
  defineAction({
    method: 'startUpgrade',
    asks: true,
    isRollOut: true,
    heading: (t) => ({
      title: t('action.go-back.title'),
      about: t('action.go-back.about'),
      verb: t('action.go-back.verb'),
    }),
    async plan(site: Site) {
      const { syncers, ...facts } = await survey(site);
      // After an upgrade that has stopped halfway, only the syncers that it has reached go back.
      const versions = syncers.map(({ state }) => state.version);
      const steps = syncers
        .filter(
          ({ state }) =>
            state.trial !== undefined || !versions.some((one) => isNewer(one, state.version)),
        )
        .flatMap(stepBack);
      // Among several, a site that was never upgraded from afar is no failure.
      if (steps.length === 0 && site.rank === undefined)
        throw new SyncerError('upgrade.no-way-back', { why: 'none', version: '' });
      return { steps, ...facts };
    },
    describe(plan, t) {
      const { steps, away } = plan;
      if (steps.length === 0 && away.length > 0)
        return { lines: unreachedLines(away, t), kind: 'refused' };
      if (steps.length === 0) return { lines: [t('action.go-back.none')], kind: 'skipped' };
      const lines = steps.map(({ node, from, version }) =>
        t('action.go-back.plan', { node, from, version, isOnTrial: from === version }),
      );
      return { lines, ...describeRisks(plan, t) };
    },
    apply: (site, plan) => switchSyncers(site, plan, how),
    report: reportSwitch,
  });

/** Throws the reason why the syncer would refuse. */
function stepBack({ node, daemon, state }: Survey['syncers'][number]): Step[] {
  const { version: from, trial, former } = state;
  // Going back was interrupted, and only its confirmation is missing.
  if (trial && isNewer(trial.from, from)) return [{ node, daemon, from, version: from }];
  if (trial) throw new SyncerError('upgrade.busy', { why: 'upgrade' });
  if (former === undefined) return [];
  const { version, obstacle: why } = former;
  if (why !== '') throw new SyncerError('upgrade.no-way-back', { why, version });
  return [{ node, daemon, from, version }];
}
