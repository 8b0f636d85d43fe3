<!-- What reading costs this site's registry, its limit, and the delay that follows from it. -->
<script lang="ts">
  import type { Registry } from '../../proto/gen/syncer/control/v1/control.ts';
  import { formatDuration } from '../../proto/status/health.ts';
  import { readLoadValues } from '../../proto/status/read-load.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';

  const { registry, isOutdated }: { registry: Registry; isOutdated: boolean } = $props();
  const { t } = language;
  const { known, percent, limited, limit, delay, capped } = $derived(readLoadValues(registry));
  const isKnown = $derived(known === 'yes' && !isOutdated);
  const setting = formatRoute({ page: 'settings', query: { key: 'registry.maxReadShare' } });
</script>

<Card title={t('ui.site.reading.title')} divided>
  {#snippet actions()}
    {#if isKnown && capped === 'yes'}
      <StateBadge chip tone="busy" word={t('ui.site.reading.capped')} />
    {/if}
    {#if access.may('applyConfig')}
      <Button size="low" kind="quiet" href={setting}>{t('ui.site.reading.set')}</Button>
    {/if}
  {/snippet}
  <dl>
    <div>
      <dt class="quiet">{t('ui.site.reading.share')}</dt>
      <dd>{isKnown ? t('ui.site.reading.percent', { percent }) : t('ui.site.reading.unknown')}</dd>
    </div>
    <div>
      <dt class="quiet">{t('ui.site.reading.limit')}</dt>
      <dd>
        {limited === 'yes'
          ? t('ui.site.reading.percent', { percent: limit })
          : t('ui.site.reading.no-limit')}
      </dd>
    </div>
    <div>
      <dt class="quiet">{t('ui.site.reading.delay')}</dt>
      <dd>
        {isKnown
          ? t('ui.site.reading.up-to', { delay: formatDuration(delay.durationMs, t) })
          : t('ui.site.reading.unknown')}
      </dd>
    </div>
  </dl>
  <p class="small quiet">{t('ui.site.reading.note')}</p>
</Card>

<style>
  dl {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(160px, 1fr));
    gap: var(--space-3);
    margin: 0;
    padding: var(--space-3) var(--space-4);
  }
  dd {
    margin: 0;
    font-weight: 600;
  }
  p {
    padding: 0 var(--space-4) var(--space-3);
  }
</style>
