<!-- Shows the open dialog about calls, on whichever page. -->
<script lang="ts">
  import Dialog from '../components/Dialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import ChangeDialog from './ChangeDialog.svelte';
  import { callDialogs, openCalls } from './dialogs.svelte.ts';

  const { t } = language;
  const { change, stop } = $derived(callDialogs);

  function next(): void {
    const [site, ...others] = change?.others ?? [];
    callDialogs.change = change && site !== undefined ? { ...change, site, others } : undefined;
  }
</script>

{#if change !== undefined}
  {#key change}
    <ChangeDialog
      action={change.action}
      site={change.site}
      ondone={next}
      onclose={() => (callDialogs.change = undefined)}
    />
  {/key}
{/if}
{#if stop !== undefined}
  <Dialog
    title={t('ui.calls.end-title')}
    verb={stop.verb}
    danger
    onconfirm={() => stop.answer(true)}
    oncancel={() => stop.answer(false)}
  >
    <p>{t('cli.calls.ends', { count: openCalls() })}</p>
  </Dialog>
{/if}
