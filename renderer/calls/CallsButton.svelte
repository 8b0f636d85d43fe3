<!-- Opens the dialog of one change of calls. Shows nothing while that change is not possible. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { callDialogs, type Change } from './dialogs.svelte.ts';
  import { callsActions } from './view.ts';

  const { action, site, others = [] }: Change = $props();
  const { t } = language;
</script>

{#if callsActions(daemonState.state, site).includes(action)}
  <Button
    does="changeCalls"
    size="low"
    onclick={() => (callDialogs.change = { action, site, others })}
  >
    {t('ui.calls.verb', { action })} …<span class="spoken"> {site}</span>
  </Button>
{/if}
