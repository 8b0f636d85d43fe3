<!-- One service: its health, what each site has of it, and the way that brought it here. -->
<script lang="ts">
  import { foundText, healthTone } from '../../proto/control/service-health.ts';
  import type { MessageKey } from '../../proto/text/translate.ts';
  import Choice from '../components/Choice.svelte';
  import DetailPanel from '../components/DetailPanel.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Timeline from '../components/Timeline.svelte';
  import ExplainSteps from '../instances/ExplainSteps.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import Cell from './Cell.svelte';
  import { cellAt } from './cells.ts';
  import { instancesLink, loadService } from './one-service.ts';

  /** `id` is that of a row, or of a service in the registry here. */
  const { id, onclose }: { id: string; onclose: () => void } = $props();
  const { t } = language;
  const { daemon } = getHost();

  let chosen = $state('');
  const service = new Resource(() => loadService(daemon, id));
  const row = $derived(service.value ?? undefined);
  const version = $derived(
    row?.versions.find((each) => each.version === chosen) ??
      row?.versions.find(({ serviceId }) => serviceId === id) ??
      row?.versions.at(-1),
  );
  const serviceId = $derived(version?.serviceId ?? '');
  const subject = $derived(serviceId === '' ? (row?.name ?? '') : serviceId);
  const explanation = new Resource(() => daemon.explain({ subject }));

  $effect(() => {
    dependOn(daemonState.pulse);
    void service.refreshAbout(id);
  });
  $effect(() => {
    dependOn(daemonState.pulse);
    if (subject !== '') void explanation.refreshAbout(subject);
  });
</script>

<DetailPanel title={row?.name ?? id.split('|').at(-1) ?? id} {onclose}>
  {#if service.error !== undefined}
    <Failed
      what={t('ui.column.service')}
      error={service.error}
      shownSinceMs={service.loadedMs}
      onretry={() => void service.refresh()}
    />
  {/if}
  {#if service.value === null}
    <p>{t('ui.services.nowhere')}</p>
  {:else if row === undefined}
    <p class="quiet"><Loading text={t('ui.loading.services')} error={service.error} /></p>
  {:else}
    <div class="section">
      <div><StateBadge tone={healthTone(row.health)} word={foundText(row, t)} chip /></div>
      {#if row.health !== 'well'}<p>{t(`ui.services.about.${row.health}` as MessageKey)}</p>{/if}
    </div>
    {#if row.homes.length > 0}
      <section class="section">
        <h3>{t('ui.services.per-cluster')}</h3>
        <dl class="pairs homes">
          {#each row.homes as cluster (cluster)}
            <dt>
              <a
                href={instancesLink(row, cluster)}
                aria-label={t('ui.services.show-of', { service: row.name, cluster })}
              >
                {cluster}
              </a>
            </dt>
            <dd><Cell cell={cellAt(row, cluster)} /></dd>
          {/each}
        </dl>
      </section>
    {/if}
    <section class="section">
      <h3>{t('ui.instance.identity')}</h3>
      <dl class="pairs">
        <dt>{t('ui.column.app')}</dt>
        <dd>{row.app}</dd>
        <dt>{t('ui.instance.tenant')}</dt>
        <dd>{row.domain}/{row.project} {row.environment}</dd>
        <dt>{t('ui.column.version')}</dt>
        <dd>
          {#if row.versions.length > 1}
            {@const names = new Set(row.versions.map((each) => each.version))}
            <Choice
              label={t('ui.column.version')}
              value={version?.version ?? ''}
              options={[...names].map((value) => ({ value, text: value }))}
              onchange={(value: string) => (chosen = value)}
            />
          {:else}
            {version?.version}
          {/if}
        </dd>
        {#if serviceId !== ''}
          <dt>{t('ui.instance.service-id-here')}</dt>
          <dd><code>{serviceId}</code></dd>
        {/if}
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
  {/if}
</DetailPanel>

<style>
  .homes {
    align-items: center;
    overflow-wrap: anywhere;
  }
  .homes dd {
    max-width: 140px;
  }
</style>
