// Takes one recorded change back, and keeps the later ones. It always asks, because it may share what was withheld.

import type { RecordedChange } from '../gen/syncer/control/v1/changes.ts';
import { deriveUndo } from '../rules/undo.ts';
import { defineAction, type Site } from './action.ts';
import { sendSettings } from './send-settings.ts';
import { amountsOf } from './settings-effects.ts';
import { changeSettings } from './settings.ts';
import { nodesOf, syncersOf } from './syncers.ts';

/** `node` is the replica that recorded the change. The plan rejects with `config.no-undo`. */
export const undoChange = (
  { change, node }: { change: RecordedChange; node?: string | undefined },
  expected?: string,
  send = sendSettings,
) =>
  defineAction({
    method: 'applyConfig',
    asks: true,
    heading: (t) => ({
      title: t('ui.change.undo-title'),
      about: t('ui.change.undo-about'),
      verb: t('ui.watch.go-back'),
    }),
    async plan(site: Site) {
      const { daemon } = site;
      const config = await daemon.config({});
      const other = node === (await daemon.cluster({})).node ? undefined : node;
      const { changes, rollsBack } = deriveUndo(change, config, other);
      const inner = changeSettings({
        changes,
        expectedVersion: expected ?? config.version,
        send: ({ daemon: at }, expectedVersion) =>
          rollsBack
            ? at.rollBackConfig({ expectedVersion })
            : send(at, { expectedVersion, changes }),
      });
      const plan = await inner.plan(site);
      const [first] = plan.machines;
      if (!rollsBack) return { ...plan, inner };
      // Only the previous file of this syncer has the old secrets. Without them, the other values may not fit together.
      const only = { ...first, verdict: { ...first.verdict, problems: [] } };
      const others = nodesOf(await syncersOf(site)).filter((one) => one !== first.node);
      return { ...plan, inner, machines: [only] as const, left: { 'own-file': others } };
    },
    describe(plan, t) {
      const { typed, removes = 0 } = plan.inner.describe(plan, t);
      // Its clients show the effects of rules in full, so the warnings leave them out.
      const rest = plan.effects === undefined ? plan : { ...plan, effects: undefined, losses: [] };
      const { kind, notes = [], ...summary } = plan.inner.describe(rest, t);
      const restarts = plan.machines[0].verdict.restartKeys.length > 0;
      return {
        ...summary,
        typed,
        removes,
        notes: [...notes, ...(restarts ? [t('ui.settings.restart-after')] : [])],
        kind: kind === 'harmless' ? undefined : kind,
      };
    },
    effects: amountsOf,
    apply: (site, plan) => plan.inner.apply(site, plan),
    report: (result, t) => changeSettings({ changes: [] }).report(result, t),
  });
