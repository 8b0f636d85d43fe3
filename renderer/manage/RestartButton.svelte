<!-- Restarts the syncer of a managed site. There is no Stop, because nobody could undo it from here. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Dialog from '../components/Dialog.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';

  const { t } = language;
  const { daemon } = getHost();
  let isAsking = $state(false);

  function restart(): void {
    void carryOut(daemon.restart({}), t, () => t('ui.watch.restarting'));
    isAsking = false;
  }
</script>

<Button does="restart" size="low" onclick={() => (isAsking = true)}>
  {t('ui.manage.restart')} …
</Button>

{#if isAsking}<Dialog
    title={t('ui.manage.restart-title', { node: daemonState.state?.identity?.node ?? '' })}
    verb={t('ui.manage.restart')}
    onconfirm={restart}
    oncancel={() => (isAsking = false)}
  >
    <p>{t('ui.manage.restart-about')}</p>
  </Dialog>{/if}
