<!-- Ends the wait for applications, after showing what is missing. -->
<script lang="ts">
  import { stopWaiting, type Missing } from '../../proto/actions/stop-waiting.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import MissingTable from './MissingTable.svelte';

  const { onclose }: { onclose: () => void } = $props();
  const { t } = language;
  const action = stopWaiting();
  /** With more, the dialog would scroll. The page of removals has the rest. */
  const named = 7;
</script>

<ActionDialog {action} {onclose}>
  {#snippet details(plan: Missing)}
    {@const services = plan.missing?.services ?? []}
    <p>{action.describe(plan, t).lines[0]}</p>
    {#if services.length > 0}<MissingTable services={services.slice(0, named)} />{/if}
    {#if services.length > named}
      <a href={formatRoute({ page: 'held', query: {} })}>
        {t('ui.table.more', { count: services.length - named })}
      </a>
    {/if}
  {/snippet}
</ActionDialog>
