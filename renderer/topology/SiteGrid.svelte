<!--
  The topology as a grid, for many sites or small windows. Sites that need attention come first. Selecting
  a site shows the details of both directions.
-->
<script lang="ts">
  import type { Link, Topology } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { maxRoomyCount } from './layout.ts';
  import { linkLabel, linkSentence } from './link-labels.ts';
  import { linkStyleOf, toneOfStyle, worstFirst, type SiteLinks } from './view.ts';

  interface Props {
    topology: Topology;
    /** The figures are old: nothing is shown as measured. */
    stale: boolean;
  }
  const { topology, stale }: Props = $props();
  const { t } = language;

  const held = $derived(
    new Map(daemonState.state?.peers?.peers.map((peer) => [peer.cluster, peer.held])),
  );
  const sites = $derived(worstFirst(topology, held));
  const text = $derived(router.get('sites').toLowerCase());
  const shown = $derived(sites.filter(({ name }) => name.toLowerCase().includes(text)));
  const picked = $derived(sites.find(({ name }) => name === router.get('site')));
  const good = $derived(
    sites.filter(({ worst }) => worst !== undefined && linkStyleOf(worst) === 'measured').length,
  );
  const isOther = ({ worst }: SiteLinks): boolean => worst !== undefined;
  /** Its delay or its state, and how much of it is here. */
  const factsOf = ({ self, worst, instances, held: waiting }: SiteLinks): string =>
    [
      self ? t('ui.topology.here') : '',
      stale || worst === undefined
        ? ''
        : waiting > 0 && linkStyleOf(worst) === 'measured'
          ? t('ui.topology.held', { count: waiting })
          : linkLabel(worst, clock.daemonMs),
      instances === undefined ? '' : t('ui.topology.exports', { count: instances }),
    ]
      .filter((fact) => fact !== '')
      .join(' · ');
  const look = (link: Link | undefined) =>
    stale || link === undefined ? 'unknown' : linkStyleOf(link);
</script>

<div class="sites">
  {#if sites.length > maxRoomyCount}
    <div class="tools">
      <FilterBox
        value={router.get('sites')}
        label={t('ui.topology.find')}
        onchange={(value: string) => router.refine({ sites: value })}
      />
      {#if !stale}
        <span class="quiet"
          >{t('ui.topology.counts', { total: sites.filter(isOther).length, good })}</span
        >
      {/if}
    </div>
  {/if}
  {#if picked !== undefined}
    <section class="picked" aria-label={picked.name}>
      <div>
        {#each picked.links as link (`${link.from}>${link.to}`)}
          <p>{linkSentence(link, clock.daemonMs)}</p>
        {/each}
      </div>
      <a href={formatRoute({ page: 'clusters', query: { cluster: picked.name } })}
        >{t('ui.topology.open', { cluster: picked.name })}</a
      >
      <Button kind="quiet" label={t('ui.do.close')} onclick={() => router.refine({ site: '' })}
        ><span aria-hidden="true">✕</span></Button
      >
    </section>
  {/if}
  <ul aria-label={t('ui.topology.clusters')}>
    {#each shown as site (site.name)}
      {@const { name, self, worst } = site}
      {@const seen = look(worst)}
      {@const waits = site.held > 0 && seen === 'measured'}
      <li>
        <button
          type="button"
          class={seen}
          class:self
          class:waits
          aria-pressed={picked?.name === name}
          onclick={() => router.refine({ site: picked?.name === name ? '' : name })}
        >
          <span class="name">
            {#if !self}
              <StateBadge
                tone={waits ? 'warn' : toneOfStyle(seen)}
                word={stateLabel(waits ? 'held' : stale ? 'unknown' : (worst?.state ?? 'unknown'))}
                compact
              />
            {/if}
            {name}
          </span>
          <span class="quiet">{factsOf(site)}</span>
        </button>
      </li>
    {/each}
  </ul>
  {#if shown.length === 0}<p class="quiet">{t('ui.empty.filtered')}</p>{/if}
</div>

<style>
  .sites {
    display: flex;
    flex-direction: column;
    gap: var(--space-2);
  }
  .picked {
    display: flex;
    flex-wrap: wrap;
    align-items: start;
    gap: var(--space-3);
    padding: var(--space-2) var(--space-3);
    border: 1px solid var(--accent);
    border-radius: var(--radius-small);
  }
  .picked div {
    flex: 1 1 320px;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .picked a {
    flex: 0 1 auto;
  }
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(164px, 1fr));
    gap: var(--space-2);
    padding: 0;
    list-style: none;
  }
  button {
    display: flex;
    flex-direction: column;
    justify-content: space-between;
    width: 100%;
    height: 100%;
    min-height: 48px;
    padding: var(--space-1) var(--space-2);
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
    background: var(--surface);
    text-align: start;
    cursor: pointer;
  }
  button:hover {
    background: var(--surface-hover);
  }
  button[aria-pressed='true'] {
    background: var(--surface-selected);
    border-color: var(--accent);
  }
  .self {
    border-color: var(--accent);
  }
  .broken {
    border-color: var(--state-bad);
    background: var(--state-bad-soft);
  }
  .waits {
    border-color: var(--state-warn);
    background: var(--state-warn-soft);
  }
  .name {
    font-weight: 600;
    overflow-wrap: anywhere;
  }
  .quiet {
    font-size: var(--size-small);
  }
</style>
