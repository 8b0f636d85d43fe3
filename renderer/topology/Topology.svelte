<!-- The picture of the pool as this site sees it: one box or square and one line for each other site. -->
<script lang="ts">
  import ArrowLeft from '@lucide/svelte/icons/arrow-left';
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import type { Snippet } from 'svelte';
  import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { SiteState } from '../../proto/status/site-state.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import Box from './Box.svelte';
  import Delay from './Delay.svelte';
  import { lookOf } from './line-look.ts';
  import LinkLine from './LinkLine.svelte';
  import OwnSite from './OwnSite.svelte';
  import type { Layout } from './placement.ts';
  import { siteHref } from './site-words.ts';
  import SiteBox from './SiteBox.svelte';
  import SiteGroup from './SiteGroup.svelte';
  import SiteRow from './SiteRow.svelte';

  interface Props {
    state: State;
    sites: readonly SiteState[];
    layout: Layout;
    isOutdated: boolean;
    /** Fills the empty place while there is no other site. */
    invitation: Snippet;
  }
  const { state, sites, layout, isOutdated, invitation }: Props = $props();
  const { t } = language;
  const byName = $derived(new Map(sites.map((site) => [site.name, site])));
  const sitesOf = (names: readonly string[]) => names.flatMap((name) => byName.get(name) ?? []);
  const lines = $derived(
    [
      ...layout.sites.map(({ name, line }) => ({ line, look: lookOf(sitesOf([name])) })),
      ...layout.groups.map(({ names, line }) => ({ line, look: lookOf(sitesOf(names)) })),
      // Where lines below a relay coincide, one that works is drawn over one with a problem.
    ].sort((a, b) => Number(a.look.tone === undefined) - Number(b.look.tone === undefined)),
  );
</script>

<div class="ground">
  <div
    class="map"
    role="group"
    aria-label={t('ui.topology.label')}
    style:width="{layout.width}px"
    style:height="{layout.height}px"
  >
    <svg width={layout.width} height={layout.height} aria-hidden="true">
      {#each lines as { line, look }, index (index)}<LinkLine {line} {look} />{/each}
      {#if layout.vacancy}<LinkLine line={layout.vacancy.line} look={lookOf([])} />{/if}
    </svg>
    <OwnSite {state} at={layout.own} {isOutdated} isSmall={layout.kind === 'pair'} />
    {#each layout.sites as { name, box, line, delays } (name)}
      {@const site = byName.get(name)}
      {#if site !== undefined && delays !== undefined}
        {@const [Out, In] =
          line.end.x > line.start.x ? [ArrowRight, ArrowLeft] : [ArrowLeft, ArrowRight]}
        <SiteBox {site} at={box} />
        <div class="delays small medium num" style:left="{delays.x}px" style:top="{delays.y}px">
          <Out size={12} />
          <span>
            <span class="spoken">{t('ui.topology.out')}</span>
            <Delay of={site.outward} />
          </span>
          <In size={12} />
          <span><span class="spoken">{t('ui.topology.in')}</span> <Delay of={site.inward} /></span>
        </div>
      {:else if site !== undefined}
        <SiteRow {site} at={box} hasDelays={layout.kind === 'lists'} />
      {/if}
    {/each}
    {#each layout.groups as group (group.relay)}
      <SiteGroup
        {group}
        sites={sitesOf(group.names).map((site) => ({ ...site, href: siteHref(site.name) }))}
        table={formatRoute({ page: 'overview', query: { view: 'table' } })}
      />
    {/each}
    {#if layout.vacancy}<Box at={layout.vacancy.box} kind="vacant">{@render invitation()}</Box>{/if}
  </div>
</div>

<style>
  .ground {
    background: var(--surface-sunken);
  }
  .map {
    position: relative;
    margin-inline: auto;
  }
  svg {
    position: absolute;
  }
  .delays {
    position: absolute;
    display: grid;
    grid-template-columns: auto auto;
    place-items: center end;
    gap: 10px var(--space-1);
    translate: -50% -50%;
    white-space: nowrap;
  }
  .delays :global(svg) {
    color: var(--text-quiet);
  }
</style>
