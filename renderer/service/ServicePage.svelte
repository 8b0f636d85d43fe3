<!-- One service with all its versions. Every cell, link and search result about a service leads here. -->
<script lang="ts">
  import Box from '@lucide/svelte/icons/box';
  import { untrack } from 'svelte';
  import { foundText, healthTone } from '../../proto/control/service-health.ts';
  import type { MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import FoundHere from '../services/FoundHere.svelte';
  import { whyBox } from '../why/why-box.svelte.ts';
  import Finding from './Finding.svelte';
  import History from './History.svelte';
  import { loadServices, serviceRoute, tenantOf } from './service-route.ts';
  import ServiceCards from './ServiceCards.svelte';

  const { t } = language;
  const { daemon } = getHost();

  const address = $derived(formatRoute(router.route));
  const found = new Resource(() => loadServices(daemon, router.route.query));
  $effect(() => {
    dependOn(daemonState.pulse);
    const subject = address;
    untrack(() => void found.refreshAbout(subject));
  });

  const rows = $derived(found.value);
  const row = $derived(rows?.length === 1 ? rows[0] : undefined);
  const name = $derived(row?.name ?? router.get('name'));
  const isOutdated = $derived(daemonState.connection.state === 'lost');

  function factsOf(service: MatrixRow): string {
    const { app, environment, homes } = service;
    const versions = [...new Set(service.versions.map(({ version }) => version))].filter(Boolean);
    const separator = t('ui.app.list-separator');
    return [
      app && t('ui.service.app', { app }),
      environment,
      tenantOf(service),
      versions.length > 0 &&
        t('ui.service.versions', { count: versions.length, versions: versions.join(separator) }),
      homes.length > 0 &&
        t('ui.service.homes', { count: homes.length, sites: homes.join(separator) }),
    ]
      .filter(Boolean)
      .join(' · ');
  }
</script>

<Page title={name || t('ui.column.service')} parent="services">
  {#snippet sign()}<span class="mark"><Box size={20} /></span>{/snippet}
  {#snippet badge()}
    {#if row !== undefined}
      <StateBadge
        chip
        tone={isOutdated ? 'unknown' : healthTone(row.health)}
        word={isOutdated ? stateLabel('unknown') : foundText(row, t)}
      />
    {/if}
  {/snippet}
  {#snippet sentence()}
    {#if rows === undefined}
      <Loading text={t('ui.loading.services')} error={found.error} brief />
    {:else}
      <p>{row === undefined ? t('ui.service.matches', { count: rows.length }) : factsOf(row)}</p>
    {/if}
  {/snippet}
  {#snippet actions()}
    {#if row !== undefined}
      <Button href={formatRoute({ page: 'instances', query: { of: row.id } })}>
        {t('ui.services.show-instances')}
      </Button>
    {:else if rows !== undefined}
      <Button href={formatRoute({ page: 'services', query: {} })}>
        {t('why.do.show-services')}
      </Button>
    {/if}
  {/snippet}

  {#if found.error !== undefined && !isOutdated}
    <Failed
      what={t('ui.column.service')}
      error={found.error}
      shownSinceMs={rows === undefined ? 0 : found.loadedMs}
      onretry={() => void found.refresh()}
    />
  {/if}
  {#if router.get('typed') !== ''}
    {@const typed = router.get('typed')}
    <Notice
      tone="unknown"
      word={t('ui.search.title')}
      text={t('ui.service.other-name', { typed, name })}
    >
      {#snippet actions()}
        <Button onclick={() => whyBox.open(typed)}>{t('why.do.ask', { target: typed })}</Button>
      {/snippet}
    </Notice>
  {/if}
  {#if rows !== undefined && rows.length > 1}
    <Card>
      <ul>
        {#each rows as each (each.id)}
          <li class="row">
            <a href={formatRoute(serviceRoute(each))}>{each.app}/{each.name}</a>
            <span class="second">{factsOf({ ...each, app: '' })}</span>
            <span class="end"><FoundHere row={each} /></span>
          </li>
        {/each}
      </ul>
    </Card>
  {:else if rows !== undefined && name !== ''}
    {@const app = row?.app ?? router.get('app')}
    {#key row?.id ?? address}
      {#if !isOutdated}<Finding {name} {app} {row} />{/if}
      {#if row !== undefined}<ServiceCards {row} />{/if}
      <History {name} />
    {/key}
  {/if}
</Page>

<style>
  .mark {
    display: grid;
    flex: none;
    place-items: center;
    width: 44px;
    height: 44px;
    border-radius: 11px;
    background: var(--surface-tint);
    color: var(--text-second);
  }
  ul {
    padding: 0;
  }
  li {
    flex-wrap: wrap;
    padding: var(--space-2) var(--space-4);
    overflow-wrap: anywhere;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
</style>
