<!-- The facts of the picture as a table: this site, and then the others, problems first. -->
<script lang="ts">
  import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderText } from '../../proto/status/health.ts';
  import {
    ownRouteText,
    ownSyncers,
    worstFirst,
    type SiteState,
    type Syncer,
  } from '../../proto/status/site-state.ts';
  import GoTag from '../components/GoTag.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted } from '../components/table/sorting.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import SyncerDots from '../components/SyncerDots.svelte';
  import { countedHere } from '../lib/counted-here.ts';
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import Delay from './Delay.svelte';
  import { ownStatus } from './own-status.ts';
  import { registryText, siteHref, stateText } from './site-words.ts';

  interface Props {
    state: State;
    sites: readonly SiteState[];
    isOutdated: boolean;
  }
  const { state, sites, isOutdated }: Props = $props();
  const { t } = language;
  const status = $derived(ownStatus(state, isOutdated));
  const ownRoute = $derived(ownRouteText(state.identity));
  const rows = $derived(
    sorted(
      worstFirst(sites),
      {
        site: ({ name }) => name,
        state: stateText,
        syncers: ({ syncers }) => syncers.length,
        copies: ({ peer }) => peer?.copies,
        in: ({ inward }) => inward.delayMs,
        out: ({ outward }) => outward.delayMs,
      },
      'topology',
    ),
  );
  const count = (value: number | undefined): string =>
    value === undefined ? '–' : formatCount(value, language.locale);

  function aboutOf({ peer, relayFor }: SiteState): string {
    const relay = peer?.route?.relays.join(' → ') ?? peer?.relay;
    return [
      registryText(peer?.registryKind),
      ...(peer?.dialsOut === true ? [t('ui.topology.dials-out')] : []),
      ...(relay === undefined ? [] : [t('ui.topology.through', { relay })]),
      ...(relayFor === 0 ? [] : [t('ui.topology.relay-for', { count: relayFor })]),
    ].join(' · ');
  }
</script>

{#snippet dots(syncers: readonly Syncer[])}
  <td>
    {#if syncers.length === 0}–{:else}<SyncerDots {syncers} />{/if}
  </td>
{/snippet}

<div class="scroll-x">
  <table aria-label={t('ui.topology.label')}>
    <thead>
      <tr>
        <th scope="col">
          <SortButton by="site" list="topology" text={t('ui.topology.column.site')} />
        </th>
        <th scope="col">
          <SortButton by="state" list="topology" text={t('ui.topology.column.state')} />
        </th>
        <th scope="col">
          <SortButton by="syncers" list="topology" text={t('ui.topology.column.syncers')} />
        </th>
        <th scope="col" class="numeric">
          <SortButton by="copies" list="topology" text={t('ui.overview.copies')} />
        </th>
        <th scope="col" class="numeric">
          <SortButton by="in" list="topology" text={t('ui.topology.column.in')} />
        </th>
        <th scope="col" class="numeric">
          <SortButton by="out" list="topology" text={t('ui.topology.column.out')} />
        </th>
      </tr>
    </thead>
    <tbody>
      <tr>
        <th scope="row">
          <div class="site">
            <a href={formatRoute({ page: 'replicas', query: {} })}>{state.identity?.cluster}</a>
            <span class="small quiet">
              {t('ui.topology.here')} · {registryText(state.registry?.kind)}
              {state.registry?.version}
              {#if ownRoute !== undefined}· {renderText(ownRoute, t, 0)}{/if}
            </span>
          </div>
        </th>
        <td>
          {#if status.tone === 'off'}
            <span class="quiet">{t('ui.topology.own', { kind: status.kind })}</span>
          {:else}
            <StateBadge
              calm
              tone={status.tone}
              word={t('ui.topology.own', { kind: status.kind })}
            />
          {/if}
        </td>
        {@render dots(ownSyncers(state))}
        <td colspan="3" class="numeric quiet">
          {t('ui.topology.own-counts', {
            instances: count(countedHere(state.figures?.nativeInstances)),
            shared: count(countedHere(state.figures?.exportedInstances)),
          })}
        </td>
      </tr>
      {#each rows as site (site.name)}
        <tr>
          <th scope="row">
            <div class="site">
              <a href={siteHref(site.name)}>{site.name}</a>
              <GoTag site={site.name} />
              <span class="small quiet">{aboutOf(site)}</span>
            </div>
          </th>
          <td><StateBadge calm tone={site.tone} word={stateText(site)} /></td>
          {@render dots(site.syncers)}
          <td class="numeric">{count(countedHere(site.peer?.copies))}</td>
          <td class="numeric"><Delay of={site.inward} withAge /></td>
          <td class="numeric"><Delay of={site.outward} withAge /></td>
        </tr>
      {/each}
    </tbody>
  </table>
</div>

<style>
  .site {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 var(--space-2);
  }
</style>
