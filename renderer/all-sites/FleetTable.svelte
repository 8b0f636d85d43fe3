<!-- All sites, one per row. The ticked ones are those of the next decision. -->
<script lang="ts">
  import type { SvelteSet } from 'svelte/reactivity';
  import type { FleetSite } from '../../proto/status/fleet-site.ts';
  import { fleetIncidents, groupIncidents } from '../../proto/status/incidents.ts';
  import Button from '../components/Button.svelte';
  import KindMark from '../components/KindMark.svelte';
  import Sign from '../components/Sign.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted } from '../components/table/sorting.ts';
  import SyncerDots from '../components/SyncerDots.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateText } from '../topology/site-words.ts';
  import RemedyButton from './RemedyButton.svelte';
  import Seen from './Seen.svelte';
  import { hrefOf, registryKindOf, syncersAt } from './site-facts.ts';
  import Version from './Version.svelte';

  interface Props {
    sites: readonly FleetSite[];
    chosen: SvelteSet<string>;
    /** Explains how a site becomes managed. */
    onexplain: () => void;
  }
  const { sites, chosen, onexplain }: Props = $props();
  const { t } = language;
  const names = $derived(sites.flatMap(({ name, managed }) => (managed ? name : [])));

  const rows = $derived(
    sorted(sites, {
      site: ({ name }) => name,
      state: stateText,
      registry: registryKindOf,
      syncers: (site) => syncersAt(site).length,
      version: ({ version }) => version,
      seen: ({ seen }) => (seen === 'now' ? Infinity : seen),
    }),
  );

  const rowHeight = 46;
  /** Rows are most of the page, so those that the window has no room for follow the first paint. */
  let drawnRows = $state(Math.ceil(innerHeight / rowHeight));
  $effect(() => {
    const frame = requestAnimationFrame(() => setTimeout(() => (drawnRows = Infinity)));
    return () => cancelAnimationFrame(frame);
  });

  function choose(some: readonly string[], isChosen: boolean): void {
    for (const name of some) chosen[isChosen ? 'add' : 'delete'](name);
  }
</script>

{#snippet tick(some: readonly string[], label: string)}
  {@const count = some.filter((name) => chosen.has(name)).length}
  {#if access.may('pause')}
    <input
      type="checkbox"
      aria-label={label}
      disabled={some.length === 0}
      checked={count > 0 && count === some.length}
      indeterminate={count > 0 && count < some.length}
      onchange={({ currentTarget }) => choose(some, currentTarget.checked)}
    />
  {/if}
{/snippet}

<table aria-label={t('ui.page.all-sites')}>
  <thead>
    <tr>
      <th scope="col">
        <span class="site row">
          {@render tick(names, t('ui.held.choose-all'))}<SortButton
            by="site"
            text={t('ui.column.cluster')}
          />
        </span>
      </th>
      <th scope="col"><SortButton by="state" text={t('ui.column.state')} /></th>
      <th scope="col" class="roomy"><SortButton by="registry" text={t('ui.column.registry')} /></th>
      <th scope="col" class="ample">
        <SortButton by="syncers" text={t('ui.topology.column.syncers')} />
      </th>
      <th scope="col" class="wide"><SortButton by="version" text={t('ui.column.version')} /></th>
      <th scope="col" class="wide"><SortButton by="seen" text={t('ui.fleet.seen')} /></th>
      <th scope="col" class="roomy"><span class="spoken">{t('ui.column.action')}</span></th>
    </tr>
  </thead>
  <tbody>
    {#each rows.slice(0, drawnRows) as site (site.name)}
      {@const { name, managed, standing, tone, needsYou, version, isBehind, isOnTrial } = site}
      {@const [href, kind] = [hrefOf(site), registryKindOf(site)] as const}
      {@const failure = site.failures.find((one) => one.site === name)}
      {@const address = managed?.report?.registryAddress ?? ''}
      <tr class:chosen={chosen.has(name)} style:height="{rowHeight}px">
        <th scope="row">
          <span class="site row">
            {@render tick(managed ? [name] : [], t('ui.held.choose', { instance: name }))}
            <span class="wide"><KindMark {kind} own={site.isOwn} size={26} /></span>
            <span>
              {#if href === undefined}{name}{:else}<a {href}>{name}</a>{/if}
              {#if site.isOwn}<div class="small quiet">{t('ui.topology.here')}</div>{/if}
            </span>
          </span>
        </th>
        <td class="words">
          <span class="row tight" data-tone={tone}>
            <Sign {tone} size={14} />
            <span class={needsYou ? 'toned medium' : 'second'}>{stateText(site)}</span>
          </span>
        </td>
        <td class="roomy second">
          <div class="truncate">{kind === '' ? '–' : registryLabel(kind)}</div>
          <div class="small quiet truncate" title={address}>
            {address.replace(/^http:\/\//, '')}
          </div>
        </td>
        <td class="ample"><span class="row"><SyncerDots syncers={syncersAt(site)} /></span></td>
        <td class="wide second">
          <Version {version} {isBehind} {isOnTrial} />
        </td>
        <td class="wide"><Seen at={site.seen} /></td>
        <td class="roomy numeric">
          {#if failure !== undefined && (managed?.connected !== true || !['registry', 'paused'].includes(failure.kind))}
            <RemedyButton incident={{ failure }} />
          {:else if standing === 'troubled' || standing === 'paused'}
            <RemedyButton
              incident={groupIncidents(fleetIncidents([site], []))[0]?.[0] ?? { at: site }}
            />
          {:else if managed === undefined}
            <Button size="low" kind="quiet" onclick={onexplain}>
              {t('ui.fleet.manage')}<span class="spoken">: {name}</span>
            </Button>
          {/if}
        </td>
      </tr>
    {/each}
  </tbody>
</table>

<style>
  tbody tr:hover {
    background: var(--surface-hover);
  }
  tbody tr.chosen {
    background: var(--accent-soft);
  }
  .site {
    gap: 10px;
    width: max-content;
    max-width: min(240px, 36vw);
  }
  input {
    flex: none;
  }
  a {
    color: inherit;
  }
  .truncate {
    max-width: 150px;
  }
</style>
