<!-- Asks to reload a page that was opened before an update of the daemon: it does not know the new one's words. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { target } from '../lib/target.ts';

  const { t } = language;
  /** The desktop program brings its own page, and a managed site serves none. */
  const isServed = getHost().shell === undefined && target === undefined;
  const version = $derived(daemonState.state?.identity?.version);
</script>

{#if isServed && version !== undefined && version !== daemonState.firstVersion}
  <Notice tone="unknown" word={stateLabel('info')} text={t('ui.connection.updated', { version })}>
    {#snippet actions()}
      <Button onclick={() => location.reload()}>{t('ui.connection.reload')}</Button>
    {/snippet}
  </Notice>
{/if}
