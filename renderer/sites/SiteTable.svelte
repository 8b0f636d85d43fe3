<!-- The other sites, one per row. A row opens the page of its site. -->
<script lang="ts">
  import { renderText } from '../../proto/status/health.ts';
  import type { SiteState } from '../../proto/status/site-state.ts';
  import { fleet } from '../lib/status.svelte.ts';
  import Seen from '../all-sites/Seen.svelte';
  import Version from '../all-sites/Version.svelte';
  import GoTag from '../components/GoTag.svelte';
  import KindMark from '../components/KindMark.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import SyncerDots from '../components/SyncerDots.svelte';
  import { countedHere } from '../lib/counted-here.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import PauseMenu from '../site/PauseMenu.svelte';
  import Delay from '../topology/Delay.svelte';
  import { registryText, seenOf, versionOf } from './site-list.ts';

  const { sites }: { sites: readonly SiteState[] } = $props();
  const { t } = language;
  const shown = (value: number | undefined, format: typeof formatCount): string =>
    value === undefined ? '–' : format(value, language.locale);
</script>

<table>
  <thead>
    <tr>
      <th scope="col"><SortButton by="site" text={t('ui.column.cluster')} /></th>
      <th scope="col"><SortButton by="state" text={t('ui.column.state')} /></th>
      <th scope="col" class="ample"><SortButton by="registry" text={t('ui.column.registry')} /></th>
      <th scope="col" class="ample"><SortButton by="syncers" text={t('ui.clusters.members')} /></th>
      <th scope="col" class="roomy"><SortButton by="version" text={t('ui.column.version')} /></th>
      <th scope="col" class="roomy"><SortButton by="lastHeard" text={t('ui.fleet.seen')} /></th>
      <th scope="col" class="numeric wide">
        <SortButton by="copies" text={t('ui.column.copies')} />
      </th>
      <th scope="col" class="numeric roomy" title={t('ui.column.delay-about')}>
        <SortButton by="delayInMs" text={t('ui.sites.delay-in')} />
      </th>
      <th scope="col" class="numeric roomy">
        <SortButton by="delayOutMs" text={t('ui.sites.delay-out')} />
      </th>
      <th scope="col"><span class="spoken">{t('ui.column.action')}</span></th>
    </tr>
  </thead>
  <tbody>
    {#each sites as { name, tone, text, peer, syncers, route, inward, outward } (name)}
      {@const known = fleet.get(name)}
      <tr>
        <th scope="row">
          <span class="row">
            <KindMark kind={peer?.registryKind ?? ''} size={26} />
            <a href={formatRoute({ page: 'site', query: { name } })}>{name}</a>
            <GoTag site={name} />
            {#if route !== undefined}
              <span class="small quiet wide">{renderText(route, t, 0)}</span>
            {/if}
          </span>
        </th>
        <td class="words">
          <StateBadge
            {tone}
            word={renderText(text, t, text.arguments.length > 0 ? clock.daemonMs : 0)}
            calm
          />
        </td>
        <td class="ample second">
          {registryText(peer?.registryKind, peer?.registryVersion) || '–'}
        </td>
        <td class="ample"><SyncerDots {syncers} /></td>
        <td class="roomy second">
          <Version
            version={versionOf(name)}
            isBehind={known?.isBehind}
            isOnTrial={known?.isOnTrial}
          />
        </td>
        <td class="roomy">
          <Seen at={seenOf({ name, peer })} />
        </td>
        <td class="numeric wide">{shown(countedHere(peer?.copies), formatCount)}</td>
        <td class="numeric roomy"><Delay of={inward} withAge /></td>
        <td class="numeric roomy"><Delay of={outward} withAge /></td>
        <td class="numeric">
          {#if peer !== undefined && peer.unheard !== true}
            <span class="action" role="group" aria-label={name}>
              <PauseMenu site={name} isPaused={peer.paused} size="low" />
            </span>
          {/if}
        </td>
      </tr>
    {/each}
  </tbody>
</table>

<style>
  tbody tr {
    position: relative;
    height: 40px;
  }
  tbody tr:hover {
    background: var(--surface-hover);
  }
  /* What a site reports of itself is a whole sentence. */
  .words :global(.badge) {
    white-space: normal;
  }
  a {
    color: inherit;
  }
  /* The link covers its row. */
  a::after {
    content: '';
    position: absolute;
    inset: 0;
  }
  .action {
    position: relative;
    display: inline-flex;
    text-align: start;
    vertical-align: middle;
  }
</style>
