<!-- Many sites as squares. A square with a problem becomes its sign, and a row below names the site. -->
<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import { renderText } from '../../proto/status/health.ts';
  import type { SiteState } from '../../proto/status/site-state.ts';
  import Sign from '../components/Sign.svelte';
  import { formatDelay } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import Box from './Box.svelte';
  import { groupSizes } from './group-layout.ts';
  import type { PlacedGroup } from './placement.ts';
  import { stateText } from './site-words.ts';
  import SiteName from './SiteName.svelte';

  type Square = Pick<SiteState, 'name' | 'tone' | 'text'> &
    Partial<Pick<SiteState, 'route' | 'inward'>> & {
      readonly href: string | undefined;
      /** Grey: not known to be in sync, but nothing is to be done there. */
      readonly isQuiet?: boolean;
    };

  interface Props {
    group: PlacedGroup;
    sites: readonly Square[];
    /** The address of the table with the same sites. */
    table: string;
  }
  const { group, sites, table }: Props = $props();
  const { t } = language;
  const { head, inset, cell, cellRow, foot, row } = groupSizes;
  const title = $derived(
    group.relay === undefined
      ? t('ui.topology.direct-sites')
      : t('ui.topology.through', { relay: group.relay }),
  );
  const summary = $derived.by(() => {
    if (sites.some(({ isQuiet }) => isQuiet))
      return t('health.group.sites', { count: sites.length });
    const good = sites.filter(({ tone }) => tone === 'good').length;
    const counts = t('ui.topology.group', {
      good,
      total: sites.length,
      all: good === sites.length,
    });
    const delays = sites.flatMap(({ inward }) => inward?.delayMs ?? []);
    if (delays.length === 0 || group.box.width < 330) return counts;
    const delay = formatDelay(Math.max(...delays), language.locale);
    return `${counts} · ${t('ui.topology.slowest', { delay })}`;
  });
  const titleOf = (site: Square): string =>
    `${site.name}: ${stateText(site)}${site.route === undefined ? '' : ` · ${renderText(site.route, t, 0)}`}`;
  const named = $derived(group.named.flatMap((one) => sites.filter(({ name }) => name === one)));
</script>

<Box at={group.box}>
  <a class="head row" href={table} style:height="{head}px">
    <b class="truncate" {title}>{title}</b>
    <span class="small quiet end">{summary}</span>
  </a>
  <!-- The keyboard and screen readers reach these sites through the table. -->
  <div
    class="squares"
    aria-hidden="true"
    style:grid-template-columns="repeat({group.columns}, {cell}px)"
    style:grid-auto-rows="{cellRow}px"
    style:padding="0 {inset}px {foot}px"
  >
    {#each sites as site (site.name)}
      <a href={site.href} tabindex="-1" title={titleOf(site)}>
        {#if site.tone === 'good' || site.isQuiet === true}<span class:grey={site.isQuiet}
          ></span>{:else}<Sign tone={site.tone} size={14} />{/if}
      </a>
    {/each}
  </div>
  {#each named as site (site.name)}
    <a class="named row small" href={site.href} data-tone={site.tone} style:height="{row}px">
      <Sign tone={site.tone} size={14} />
      <b><SiteName name={site.name} /></b>
      <span class="state toned medium truncate">{stateText(site)}</span>
      <ChevronRight size={12} />
    </a>
  {/each}
  {#if group.more > 0}
    <a class="more row small medium" href={table} style:height="{row}px">
      {t('ui.topology.more', { count: group.more })}
    </a>
  {/if}
</Box>

<style>
  .row {
    flex: none;
    padding: 0 var(--space-3);
    outline-offset: -2px;
  }
  .head,
  .named {
    color: var(--text);
    text-decoration: none;
  }
  .row:hover b {
    text-decoration: underline;
  }
  .squares {
    display: grid;
  }
  .squares a {
    display: grid;
    place-items: center;
  }
  .squares span {
    width: 12px;
    height: 12px;
    border: 6px solid var(--state-good-line);
    border-radius: 3px;
  }
  .squares .grey {
    border-color: var(--line-box);
  }
  .squares a:hover span:not(.grey) {
    border-color: var(--state-good);
  }
  .named,
  .more {
    border-top: 1px solid var(--line);
  }
  .named {
    background: var(--tone-soft);
  }
  .named b {
    max-width: 50%;
    overflow: hidden;
  }
  .state {
    flex: 1;
  }
</style>
