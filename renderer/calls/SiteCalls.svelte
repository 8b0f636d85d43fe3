<!-- The calls through the pool with one site: to it, from it, and those that this site relays for it. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { CallCounts, SiteCalls } from '../../proto/gen/syncer/control/v1/calls.ts';
  import type { MessageKey } from '../../proto/text/translate.ts';
  import Card from '../components/Card.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { formatBytes, formatDelay } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { serviceRoute } from '../service/service-route.ts';
  import CallsButton from './CallsButton.svelte';

  const { calls }: { calls: SiteCalls } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const maxNames = 20;
  const { site, outgoing, incoming, relayed } = $derived(calls);
  const all = $derived(daemonState.state?.peers?.calls);
  const own = $derived(daemonState.state?.identity?.cluster ?? '');
  const isCurrent = $derived(daemonState.connection.state === 'connected');

  // The state lacks the called services. They are those whose calls a cancellation would end.
  const called = new Resource(async () => {
    const plan = await daemon.planCalls({ action: 'cancel', site, services: [], serve: [] });
    return [...new Set(plan.services.map(({ name }) => name))];
  });
  // A plan is costly, so it is not renewed with each change of the state.
  const occasion = $derived(outgoing && `${outgoing.consent} ${outgoing.ports}`);
  $effect(() => {
    if (occasion !== undefined) untrack(() => void called.refresh());
  });
</script>

{#snippet services(label: string, names: readonly string[], count = names.length)}
  {#if count > 0}
    <dt>{label}</dt>
    <dd class="names">
      {#each names.slice(0, maxNames) as name, index (index)}
        <a href={formatRoute(serviceRoute({ name }))}>{name}</a>
      {/each}
      {#if count > maxNames}{t('ui.calls.more', { count: count - maxNames })}{/if}
    </dd>
  {/if}
{/snippet}

{#snippet traffic(counts: CallCounts | undefined)}
  {#if counts !== undefined && isCurrent}
    <dt>{t('ui.calls.connections')}</dt>
    <dd class="num">
      {t('ui.calls.counts', { ...counts })}
      {#if all !== undefined && all.missingReplicas.length > 0}
        <p class="quiet">{t('ui.calls.without', { nodes: all.missingReplicas.join(', ') })}</p>
      {/if}
    </dd>
    <dt>{t('ui.calls.traffic')}</dt>
    <dd class="num">
      {t('ui.calls.bytes', {
        sent: formatBytes(counts.sentBytes, language.locale),
        received: formatBytes(counts.receivedBytes, language.locale),
      })}
    </dd>
  {/if}
{/snippet}

{#if outgoing !== undefined}
  {@const { consent, path, relays, roundTripMs, failure, ports } = outgoing}
  <Card title={t('ui.calls.to', { site })} hint={t('ui.calls.through')} padded divided>
    {#snippet actions()}<CallsButton action="cancel" {site} />{/snippet}
    <dl class="pairs">
      <dt>{t('ui.column.state')}</dt>
      <dd>{t('ui.calls.consent', { consent, site })}</dd>
      <dt>{t('ui.calls.path')}</dt>
      <dd>
        {#if isCurrent && path === 'up'}
          <StateBadge calm tone="good" word={[own, ...relays, site].join(' → ')} />
        {:else if isCurrent && failure !== undefined}
          <StateBadge
            tone="bad"
            word={t(`calls.failure.${failure.code}` as MessageKey, { site: failure.site })}
          />
        {:else}
          <StateBadge tone="unknown" word={t('ui.state.unknown')} />
        {/if}
      </dd>
      {#if isCurrent && roundTripMs !== undefined}
        <dt>{t('ui.column.round-trip')}</dt>
        <dd class="num">{formatDelay(roundTripMs, language.locale)}</dd>
      {/if}
      {@render traffic(outgoing.counts)}
      {#if ports > 0}
        <dt>{t('ui.calls.ports')}</dt>
        <dd class="num">
          {t('ui.calls.ports-at', {
            ports,
            address: all?.address ?? '',
            free: all?.freePorts ?? 'unknown',
          })}
        </dd>
      {/if}
      {#if called.error === undefined}
        {@render services(t('ui.page.services'), called.value ?? [])}
      {:else}<dt>{t('ui.page.services')}</dt>
        <dd>{t('ui.state.unknown')}</dd>{/if}
    </dl>
  </Card>
{/if}
{#if incoming !== undefined}
  <Card title={t('ui.calls.from', { site })} hint={t('ui.calls.through')} padded divided>
    {#snippet actions()}<CallsButton action="revoke" {site} />{/snippet}
    <dl class="pairs">
      {@render services(t('ui.calls.requested'), incoming.waiting, incoming.waitingCount)}
      {@render services(t('ui.calls.allowed'), incoming.allowed, incoming.allowedCount)}
      {@render traffic(incoming.counts)}
    </dl>
  </Card>
{/if}
{#if relayed !== undefined && isCurrent}
  <Card title={t('ui.calls.relayed', { site })} padded divided>
    <dl class="pairs">{@render traffic(relayed)}</dl>
    <p class="small quiet">{t('ui.calls.relayed-about')}</p>
  </Card>
{/if}

<style>
  .names {
    display: flex;
    flex-wrap: wrap;
    column-gap: var(--space-3);
  }
  dd :global(.badge) {
    white-space: normal;
  }
</style>
