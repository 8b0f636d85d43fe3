// Takes changes of settings back. None of these actions restarts a syncer.

import { SyncerError } from '../errors.ts';
import type { RecordedChange } from '../gen/syncer/control/v1/changes.ts';
import { deriveUndo } from '../rules/undo.ts';
import type { Translate } from '../text/translate.ts';
import { defineAction } from './action.ts';
import { planRollBack, planSettings, type SettingsPlan } from './settings-plan.ts';
import { describeSettings, reportOf, writing, type SettingsResult } from './settings.ts';

const heading = (t: Translate) => ({
  title: t('ui.change.undo-title'),
  about: t('ui.change.undo-about'),
  verb: t('ui.watch.go-back'),
});

/**
 * Takes one recorded change back, and keeps the later ones. It always asks, because it may share what was withheld.
 * `node` is the replica that recorded the change. The plan rejects with `config.no-undo`.
 */
export const undoChange = (
  { change, node }: { change: RecordedChange; node?: string | undefined },
  expectedVersion?: string,
) =>
  defineAction<SettingsPlan, SettingsResult>({
    ...writing,
    heading,
    async plan(site) {
      const config = await site.daemon.config({});
      const isOwn = node === undefined || node === (await site.daemon.cluster({})).node;
      const { changes, rollsBack } = deriveUndo(change, config, isOwn ? undefined : node);
      const version = expectedVersion ?? config.version;
      // Only the previous file has the old secrets.
      if (rollsBack) return planRollBack(site, 'previous', version);
      return planSettings(site, { changes, expectedVersion: version });
    },
    describe(plan, t) {
      const { typed, removes = 0 } = describeSettings(plan, t);
      // Its clients show the effects of rules in full, so the warnings leave them out.
      const rest = plan.effects === undefined ? plan : { ...plan, effects: undefined, losses: [] };
      const { kind, notes = [], ...summary } = describeSettings(rest, t);
      const restarts = plan.machines[0].verdict.restartKeys.length > 0;
      return {
        ...summary,
        typed,
        removes,
        notes: [...notes, ...(restarts ? [t('ui.settings.restart-after')] : [])],
        kind: kind === 'harmless' ? undefined : kind,
      };
    },
  });

/** Takes back the last change of the file. After somebody else's change, a new plan rejects, because it would undo that one. */
export function rollBack(expectedVersion?: string) {
  let version = expectedVersion;
  return defineAction<SettingsPlan, SettingsResult>({
    ...writing,
    heading,
    async plan(site) {
      const plan = await planRollBack(site, 'previous', version);
      version = plan.machines[0].config.version;
      return plan;
    },
    describe: describeSettings,
    report: (result, t) => reportOf(result, t, t('ui.watch.rolled-back')),
  });
}

/** Takes back the changes that wait for a restart, and keeps those that are in force. */
export const undoWaiting = () =>
  defineAction<SettingsPlan, SettingsResult>({
    ...writing,
    heading,
    async plan(site) {
      const plan = await planRollBack(site, 'running');
      // Version 0.5.0 would take back the last change, whichever that is.
      const { restartKeys } = plan.machines[0].verdict;
      if (restartKeys.length === 0) return plan;
      throw new SyncerError('config.no-undo', { why: 'running', name: restartKeys.join(', ') });
    },
    describe: describeSettings,
    report: (result, t) => reportOf(result, t, t('ui.watch.waiting-undone')),
  });
