<!-- One service: its instances per cluster, and the way that brought it here. -->
<script lang="ts">
  import { dependOn } from '../lib/depend-on.ts';
  import type { ServiceRow } from '../../proto/gen/syncer/control/v1/control.ts';
  import DetailPanel from '../components/DetailPanel.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import Timeline from '../components/Timeline.svelte';
  import ExplainSteps from '../instances/ExplainSteps.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { supplyOf } from './supply.ts';

  interface Props {
    service: ServiceRow;
    /** The name of the own cluster. */
    own: string;
    onclose: () => void;
  }
  const { service, own, onclose }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const explanation = new Resource(() => daemon.explain({ subject: service.serviceId }));
  const supply = $derived(supplyOf(service));
  const name = $derived(service.key?.name ?? '');

  $effect(() => {
    dependOn(daemonState.pulse);
    void explanation.refreshAbout(service.serviceId);
  });
  /** The own site may be there twice: another syncer can leave copies of its instances in its registry. */
  const counts = $derived([
    [own, service.nativeInstances] as const,
    ...Object.entries(service.foreignInstances),
  ]);
</script>

<DetailPanel title={name} {onclose}>
  {#if supply === 'none'}
    <Notice tone="bad" word={stateLabel('error')} text={t('ui.supply.none-about')} />
  {:else if supply === 'foreign'}
    <p class="quiet">{t('ui.supply.foreign-about')}</p>
  {/if}
  <section class="section">
    <h3>{t('ui.services.per-cluster')}</h3>
    <dl class="pairs">
      {#each counts as [cluster, count], index (index)}
        <dt>{cluster}</dt>
        <dd>
          <a
            href={formatRoute({ page: 'instances', query: { text: name, cluster } })}
            aria-label={t('ui.services.show-of', { service: name, cluster })}
            >{t('ui.topology.exports', { count })}</a
          >
        </dd>
      {/each}
    </dl>
  </section>
  <section class="section">
    <h3>{t('ui.instance.identity')}</h3>
    <dl class="pairs">
      <dt>{t('ui.column.app')}</dt>
      <dd>{service.key?.app}</dd>
      <dt>{t('ui.column.version')}</dt>
      <dd>{service.key?.version}</dd>
      <dt>{t('ui.instance.tenant')}</dt>
      <dd>{service.key?.domain}/{service.key?.project} {service.key?.environment}</dd>
      <dt>{t('ui.instance.service-id-here')}</dt>
      <dd><code>{service.serviceId}</code></dd>
      <dt>{t('ui.services.made-by')}</dt>
      <dd>
        {service.madeBy === 'native'
          ? t('ui.services.made-by-application')
          : t('ui.services.made-for', { cluster: service.madeBy })}
      </dd>
    </dl>
  </section>
  <section class="section">
    <h3>{t('ui.explain.title')}</h3>
    {#if explanation.error !== undefined}
      <Failed
        what={t('ui.explain.title')}
        error={explanation.error}
        shownSinceMs={explanation.loadedMs}
        onretry={() => void explanation.refresh()}
      />
    {/if}
    {#if explanation.value !== undefined}
      <ExplainSteps steps={explanation.value.steps} />
      <h3>{t('ui.instance.history')}</h3>
      {#if explanation.value.history.length === 0}
        <p class="quiet">{t('ui.empty.history')}</p>
      {:else}
        <Timeline entries={explanation.value.history} narrow />
      {/if}
    {/if}
  </section>
</DetailPanel>
