<!--
  Details of an instance: its origin, its properties, and why it is here or not. Also works for instances
  that are not here, and for services without instances.
-->
<script lang="ts">
  import { RemoteError } from '../../proto/ipc/verbs.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import Button from '../components/Button.svelte';
  import DetailPanel from '../components/DetailPanel.svelte';
  import Failed from '../components/Failed.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import Timeline from '../components/Timeline.svelte';
  import { getHost } from '../lib/context.ts';
  import { isRegistryRead } from '../lib/counted-here.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { serviceRoute } from '../service/service-route.ts';
  import { reasonText, stateLabel, toneOf } from '../lib/labels.ts';
  import ExplainSteps from './ExplainSteps.svelte';
  import Loading from '../components/Loading.svelte';
  import { hostOf, leaveOut } from './leave-out.ts';
  import Properties from './Properties.svelte';
  import { isSettled, statusLabel, statusTone, syncState } from './status.ts';

  interface Props {
    instanceId: string;
    /** Where ids are not unique; empty: the first one. */
    serviceId: string;
    onclose: () => void;
  }
  const { instanceId, serviceId, onclose }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();

  const detail = new Resource(() => daemon.instance({ instanceId, serviceId }));
  const explanation = new Resource(() =>
    daemon.explain({ subject: instanceId, withoutVerdict: true }),
  );
  /** Only what is not written yet may differ from its origin. */
  const plan = new Resource(() => daemon.plan({}));

  $effect(() => {
    dependOn(daemonState.pulse);
    const subject = `${serviceId}/${instanceId}`;
    void detail.refreshAbout(subject);
    void explanation.refreshAbout(subject);
  });
  const isMissing = $derived(
    detail.error instanceof RemoteError && detail.error.code === 'request.not-found',
  );
  /** One that has gone meanwhile is not shown as if it were here. */
  const row = $derived(isMissing ? undefined : detail.value?.row);
  $effect(() => {
    if (row?.state === 'pending') void plan.refresh();
  });
  const changes = $derived(
    plan.value?.items.find((item) => item.instanceId === row?.instanceId)?.changes,
  );
</script>

<DetailPanel title={row?.key?.name ?? instanceId} {onclose}>
  {#if isMissing}
    <p>{t('ui.instance.missing')}</p>
  {:else if detail.error !== undefined}
    <Failed
      what={t('ui.instance.this')}
      error={detail.error}
      shownSinceMs={detail.loadedMs}
      onretry={() => void detail.refresh()}
    />
  {/if}
  {#if row !== undefined}
    <div class="section">
      <div class="tools">
        <StateBadge
          tone={statusTone(row, isRegistryRead())}
          word={statusLabel(row.status, t)}
          chip
        />
        {#if isSettled(syncState(row))}
          <span class="tag">{stateLabel(syncState(row))}</span>
        {:else}
          <StateBadge tone={toneOf(syncState(row))} word={stateLabel(syncState(row))} chip />
        {/if}
      </div>
      {#if row.status !== 'UP'}<p>{t('ui.instance.not-up', { status: row.status })}</p>{/if}
      {#if row.unreachable !== undefined}
        <p class="note" data-tone="warn">{reasonText(row.unreachable)}</p>
      {/if}
      {#each row.view?.differences ?? [] as { kind, reason }, index (index)}
        <p class="note" data-tone={toneOf(kind)}>{reasonText(reason)}</p>
      {/each}
      {#if row.stateReason !== undefined}<p class="quiet">{reasonText(row.stateReason)}</p>{/if}
      {#if row.expiresAtMs !== undefined}
        <p>{t('ui.instance.expires')}: <Time timeMs={row.expiresAtMs} as="left" /></p>
      {/if}
      {#if ['in-sync', 'kept', 'pending'].includes(row.state) && hostOf(row) !== ''}
        <p>{t('ui.instance.goes-when', { cluster: row.originCluster })}</p>
        <div>
          <Button
            does="applyConfig"
            onclick={() =>
              void carryOut(leaveOut(daemon, row), t, () => t('ui.instance.rule-ready'))}
          >
            {t('ui.instance.leave-out')}
          </Button>
        </div>
      {/if}
    </div>
  {:else if !isMissing}
    <p class="quiet"><Loading text={t('ui.loading.instance')} error={detail.error} /></p>
  {/if}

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
    {/if}
  </section>

  {#if row !== undefined}
    <section class="section">
      <h3>{t('ui.instance.identity')}</h3>
      <dl class="pairs">
        <dt>{t('ui.column.service')}</dt>
        <dd>
          <a href={formatRoute(serviceRoute(row.key ?? { name: '' }))}>
            {row.key?.app}/{row.key?.name}
            {row.key?.version}
          </a>
        </dd>
        <dt>{t('ui.instance.tenant')}</dt>
        <dd>{row.key?.domain}/{row.key?.project} {row.key?.environment}</dd>
        <dt>{t('ui.instance.endpoints')}</dt>
        <dd>
          {#each row.endpoints as endpoint, index (index)}<code class="line">
              {endpoint}
            </code>{/each}
        </dd>
        <dt>{t('ui.column.host')}</dt>
        <dd>{row.hostName}</dd>
        <dt>{t('ui.instance.id-here')}</dt>
        <dd><code>{row.instanceId}</code></dd>
        <dt>{t('ui.instance.service-id-here')}</dt>
        <dd><code>{row.serviceId}</code></dd>
        {#if row.state !== 'native'}
          <dt>{t('ui.column.origin')}</dt>
          <dd>
            <a href={formatRoute({ page: 'site', query: { name: row.originCluster } })}>
              {row.originCluster}
            </a>
          </dd>
          <dt>{t('ui.instance.id-origin')}</dt>
          <dd><code>{row.originInstanceId}</code></dd>
          <dt>{t('ui.instance.service-id-origin')}</dt>
          <dd><code>{row.originServiceId}</code></dd>
        {/if}
        <dt>{t('ui.column.since')}</dt>
        <dd><Time timeMs={row.sinceMs} /> · <Time timeMs={row.sinceMs} as="age" /></dd>
        {#if row.leaseUntilMs !== undefined}
          <dt>{t('ui.column.lease')}</dt>
          <dd><Time timeMs={row.leaseUntilMs} as="left" /></dd>
        {/if}
        {#if detail.value?.healthCheck !== undefined}
          <dt>{t('ui.instance.health-check')}</dt>
          <dd>
            {t('ui.instance.health-check-value', {
              mode: detail.value.healthCheck.mode,
              seconds: detail.value.healthCheck.intervalSeconds,
              times: detail.value.healthCheck.times,
            })}
          </dd>
        {/if}
        {#if detail.value?.dataCenterInfo !== undefined}
          <dt>{t('ui.instance.place')}</dt>
          <dd>
            {[
              detail.value.dataCenterInfo.name,
              detail.value.dataCenterInfo.region,
              detail.value.dataCenterInfo.availableZone,
            ]
              .filter((part) => part !== '')
              .join(' / ')}
          </dd>
        {/if}
      </dl>
    </section>

    <Properties state={row.state} properties={detail.value?.properties ?? {}} {changes} />
  {/if}

  <section class="section">
    <h3>{t('ui.instance.history')}</h3>
    {#if explanation.value === undefined}
      <p class="quiet">
        <Loading text={t('ui.loading.activity')} error={explanation.error} brief />
      </p>
    {:else if explanation.value.history.length === 0}
      <p class="quiet">{t('ui.empty.history')}</p>
    {:else}
      <Timeline entries={explanation.value.history} narrow />
    {/if}
  </section>
</DetailPanel>

<style>
  .line {
    display: block;
  }
</style>
