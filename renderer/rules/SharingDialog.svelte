<!-- Starts or stops sharing one service with one site. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { shareService, type RulesPlan, type Sharing } from '../../proto/actions/rules.ts';
  import type { ApplyConfigResponse } from '../../proto/gen/syncer/control/v1/control.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { watchChange } from '../settings/change-watch.svelte.ts';
  import PlanEffects from './PlanEffects.svelte';

  const { sharing, onclose }: { sharing: Sharing; onclose: () => void } = $props();
  const action = untrack(() => shareService(sharing));

  function ondone({ problems }: ApplyConfigResponse, { effects }: RulesPlan): void {
    if (problems.length === 0) watchChange(effects);
  }
</script>

<ActionDialog {action} {ondone} {onclose}>
  <a href={formatRoute({ page: 'rules', query: {} })}>{language.t('ui.rules.sharing.open')}</a>
  {#snippet details({ effects }: RulesPlan)}
    {#if effects !== undefined}<PlanEffects {effects} />{/if}
  {/snippet}
</ActionDialog>
