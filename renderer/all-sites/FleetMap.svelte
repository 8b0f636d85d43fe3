<!-- The topology of all sites around their hub. Each box has the worst problem of its own site. -->
<script lang="ts">
  import type { FleetSite } from '../../proto/status/fleet-site.ts';
  import Card from '../components/Card.svelte';
  import { keeping } from '../lib/keep-equal.ts';
  import { language } from '../lib/language.svelte.ts';
  import { computeLayout } from '../topology/layout.ts';
  import LineSample from '../topology/LineSample.svelte';
  import LinkLine from '../topology/LinkLine.svelte';
  import { minWidth } from '../topology/placement.ts';
  import SiteGroup from '../topology/SiteGroup.svelte';
  import TopologyTitle from '../topology/TopologyTitle.svelte';
  import MapBox from './MapBox.svelte';
  import { lineBetween, placesAround } from './reported-map.ts';
  import { hrefOf } from './site-facts.ts';

  const { sites, hub }: { sites: readonly FleetSite[]; hub: FleetSite } = $props();
  const { t } = language;
  let width = $state(0);
  const places = $derived.by(
    keeping(() => ({
      sites: placesAround(hub, sites),
      unhealthy: sites.flatMap(({ name, needsYou }) => (needsYou ? name : [])),
      hasReplicas: false,
      isCompact: true,
    })),
  );
  const layout = $derived(computeLayout({ ...places, width: Math.max(minWidth, width) }));
  const byName = $derived(new Map(sites.map((site) => [site.name, site])));
  const sitesOf = (names: readonly string[]) => names.flatMap((name) => byName.get(name) ?? []);
  const lines = $derived([
    ...layout.sites.map(({ name, line }) => ({ line, look: lineBetween(hub, sitesOf([name])) })),
    ...layout.groups.map(({ names, line }) => ({ line, look: lineBetween(hub, sitesOf(names)) })),
  ]);
</script>

<TopologyTitle />
<Card>
  <div class="ground" bind:clientWidth={width}>
    <div
      class="map"
      role="group"
      aria-label={t('ui.topology.label')}
      style:width="{layout.width}px"
      style:height="{layout.height}px"
    >
      <svg width={layout.width} height={layout.height} aria-hidden="true">
        {#each lines as { line, look }, index (index)}<LinkLine {line} {look} />{/each}
      </svg>
      <MapBox site={hub} at={layout.own} size={layout.kind === 'pair' ? 'large' : 'hub'} />
      {#each layout.sites as { name, box, delays } (name)}
        {@const site = byName.get(name)}
        {#if site !== undefined}<MapBox {site} at={box} size={delays ? 'large' : 'low'} />{/if}
      {/each}
      {#each layout.groups as group (group.relay)}
        <SiteGroup
          {group}
          table="#/all-sites?view=table"
          sites={sitesOf(group.names).map((site) => ({
            ...site,
            isQuiet: site.standing === 'affected' || site.standing === 'unmanaged',
            href: hrefOf(site),
          }))}
        />
      {/each}
    </div>
  </div>
  {#snippet footer()}
    <LineSample heads={2} text={t('ui.topology.legend.both')} />
    {#if lines.some(({ look }) => !look.arrivesHere && !look.arrivesThere)}
      <LineSample heads={0} text={t('ui.fleet.unconfirmed-line')} />
    {/if}
    <span>{t('ui.fleet.legend', { hub: hub.name })}</span>
    <a class="end" href="#/all-sites?view=table">{t('ui.fleet.hide-map')}</a>
  {/snippet}
</Card>

<style>
  .ground {
    overflow: clip;
    border-radius: var(--radius-large) var(--radius-large) 0 0;
    background: var(--surface-sunken);
  }
  .map {
    position: relative;
    margin-inline: auto;
  }
  svg {
    position: absolute;
  }
</style>
