<!-- Ends the wait for applications, after showing what is missing. -->
<script lang="ts">
  import { missingText } from '../../proto/control/held-facts.ts';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { reasonText } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import MissingTable from './MissingTable.svelte';

  const { onclose }: { onclose: () => void } = $props();
  const { t } = language;
  const { daemon } = getHost();
  /** With more, the dialog would scroll. The page of removals has the rest. */
  const named = 7;
  const review = new Resource(() =>
    daemon.reviewHeld({ cluster: '', text: '', offset: 0, limit: 1 }),
  );

  $effect(() => {
    dependOn(daemonState.pulse);
    void review.refresh();
  });

  function stopWaiting(): void {
    onclose();
    void carryOut(daemon.stopWaiting({}), t, ({ ended }) =>
      t(ended ? 'ui.overview.wait-ended' : 'cli.say.no-wait'),
    );
  }
</script>

<Dialog
  title={t('ui.held.missing.stop-title')}
  verb={t('health.action.stop-waiting')}
  danger
  blocked={review.value === undefined && review.error === undefined}
  onconfirm={stopWaiting}
  oncancel={onclose}
>
  {#if review.error !== undefined}
    <Failed
      inDialog
      what={t('ui.page.services')}
      error={review.error}
      onretry={() => void review.refresh()}
    />
  {:else if review.value === undefined}
    <Loading text={t('ui.loading.services')} brief />
  {:else if review.value.missing === undefined}
    <p>{t('ui.held.missing.unknown')}</p>
  {:else}
    {@const { services } = review.value.missing}
    <p>{reasonText(missingText(review.value.missing))}</p>
    <MissingTable services={services.slice(0, named)} />
    {#if services.length > named}
      <a href={formatRoute({ page: 'held', query: {} })}>
        {t('ui.table.more', { count: services.length - named })}
      </a>
    {/if}
  {/if}
  <p class="second">{t('health.verdict.stop-waiting-detail')}</p>
</Dialog>
