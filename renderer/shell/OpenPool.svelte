<!-- Says on every page that everybody may take part in the pool, until it is closed. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';

  const { t } = language;
  const pool = $derived(
    daemonState.connection.state === 'connected' ? daemonState.state?.pool : undefined,
  );
  const isClosing = $derived(pool?.standing === 'closing');
</script>

<!-- The page of the sites has the way to close it in its place (clusters/SecurePool.svelte). -->
{#if pool !== undefined && (isClosing || pool.standing === 'open') && router.route.page !== 'clusters'}
  <Notice
    tone="warn"
    word={stateLabel('warning')}
    text={isClosing
      ? t('ui.pool.closing', {
          count: pool.waiting.length,
          names: pool.waiting.join(t('ui.app.list-separator')),
        })
      : t('ui.pool.open')}
  >
    {#snippet actions()}
      <Button does="secure" onclick={() => router.go('clusters')}>
        {isClosing ? t('ui.pool.show-codes') : t('ui.pool.close')}
      </Button>
    {/snippet}
  </Notice>
{/if}
