<!-- Restarts the syncers of a managed site. There is no Stop, because nobody could undo it from here. -->
<script lang="ts">
  import { restart } from '../../proto/actions/restart.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';

  let isAsking = $state(false);
</script>

<Button does="restart" size="low" onclick={() => (isAsking = true)}>
  {language.t('ui.manage.restart')} …
</Button>

{#if isAsking}<ActionDialog action={restart()} onclose={() => (isAsking = false)} />{/if}
