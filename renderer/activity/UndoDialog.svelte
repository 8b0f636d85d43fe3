<!-- Takes one change back and keeps the later ones. Its plan is shown first. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { SettingsPlan } from '../../proto/actions/settings-plan.ts';
  import type { SettingsResult } from '../../proto/actions/settings.ts';
  import { undoChange } from '../../proto/actions/undo.ts';
  import type { RecordedChange } from '../../proto/gen/syncer/control/v1/changes.ts';
  import type { RuleEffects } from '../../proto/gen/syncer/control/v1/rules.ts';
  import { warningText } from '../../proto/rules/plan-text.ts';
  import { reversed } from '../../proto/rules/undo.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import PlanEffects from '../rules/PlanEffects.svelte';
  import { watchChange } from '../settings/change-watch.svelte.ts';
  import ValueChanges from './ValueChanges.svelte';

  interface Props {
    change: RecordedChange;
    /** The replica that recorded it. */
    node: string | undefined;
    onclose: () => void;
  }
  const { change, node, onclose }: Props = $props();
  const { t } = language;
  const action = untrack(() => undoChange({ change, node }));

  /** A rule that comes back may stand behind a later one. */
  const warningsOf = ({ warnings }: RuleEffects): readonly string[] =>
    warnings
      .filter(({ earlier }) => earlier !== undefined)
      .map((each) =>
        t('ui.rules.warning.at', {
          direction: each.direction,
          position: each.index + 1,
          text: warningText(each, t),
        }),
      );

  function ondone({ problems, version }: SettingsResult, { effects }: SettingsPlan): void {
    if (problems.length === 0) watchChange(effects, version);
  }
</script>

<ActionDialog {action} {ondone} {onclose}>
  {#snippet details({ effects }: SettingsPlan)}
    <ValueChanges values={reversed(change.values)} />
    {#if effects !== undefined}<PlanEffects {effects} warnings={warningsOf(effects)} />{/if}
  {/snippet}
</ActionDialog>
