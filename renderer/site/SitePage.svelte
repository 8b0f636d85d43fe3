<!-- One site, another or this one: its state over time, both directions, and what its failure would cost. -->
<script lang="ts">
  import { formatDuration, renderText } from '../../proto/status/health.ts';
  import { concernsSite, fleetIncidents, listingOf } from '../../proto/status/incidents.ts';
  import SiteCalls from '../calls/SiteCalls.svelte';
  import { callsWith } from '../calls/view.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import GoTag from '../components/GoTag.svelte';
  import KindMark from '../components/KindMark.svelte';
  import Loading from '../components/Loading.svelte';
  import Page from '../components/Page.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { goSites } from '../lib/go-sites.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { fleet, status } from '../lib/status.svelte.ts';
  import IncidentList from '../overview/IncidentList.svelte';
  import ReplicasCard from '../replicas/ReplicasCard.svelte';
  import MemberTable from '../sites/MemberTable.svelte';
  import Chart from './Chart.svelte';
  import { isCutOff } from './cut-off.ts';
  import Differences from './Differences.svelte';
  import Directions from './Directions.svelte';
  import Impact from './Impact.svelte';
  import { connectedSinceMs } from '../../proto/status/site-periods.ts';
  import { having } from '../../proto/status/conditions.ts';
  import ReadLoad from './ReadLoad.svelte';
  import SiteActions from './SiteActions.svelte';
  import SiteFacts from './SiteFacts.svelte';
  import Strip from './Strip.svelte';

  const { t } = language;
  const { daemon } = getHost();
  const refreshMs = 15_000;
  const isOfOwnSite = having('area', 'registry', 'export');
  const current = $derived(daemonState.state);
  const isOutdated = $derived(daemonState.connection.state !== 'connected');
  const own = $derived(current?.identity?.cluster ?? '');
  const name = $derived(router.get('name') || own);
  const isOwn = $derived(name === own);
  const site = $derived(status.sites.find((one) => one.name === name));
  /** This site has its state in the list of all sites. */
  const shown = $derived(site ?? (isOutdated ? undefined : fleet.get(name)));
  const isKnown = $derived(current !== undefined && (isOwn || site !== undefined));
  const problems = $derived(
    status.incidents.filter((one) => {
      if (listingOf(one) === 'pinned') return false;
      if (one.failure || !one.condition) return concernsSite(one, name);
      // The card with the rule says the same as `private-copies`.
      const { code, subject } = one.condition;
      return isOwn ? isOfOwnSite(one.condition) : subject === name && code !== 'private-copies';
    }),
  );
  /** What another site says of itself, if this machine manages it. */
  const reported = $derived(
    fleetIncidents(
      fleet.sites.filter((one) => one.name === name && !isOwn),
      [],
    ),
  );
  const members = $derived(
    current?.members?.members.filter(({ cluster }) => cluster === name) ?? [],
  );
  const calls = $derived(callsWith(current, name));

  const history = new Resource(() => daemon.siteHistory({ site: name }));
  const occasion = $derived(
    `${site?.kind ?? shown?.tone} ${Math.floor(clock.daemonMs / refreshMs)}`,
  );
  $effect(() => {
    dependOn(occasion);
    if (name !== '') void history.refreshAbout(name);
  });

  const stateText = $derived.by(() => {
    if (shown === undefined) return stateLabel('unknown');
    const sinceMs =
      site?.tone === 'good' ? connectedSinceMs(history.value?.spans ?? []) : undefined;
    const forMs = clock.daemonMs - (sinceMs ?? clock.daemonMs);
    if (forMs < 60_000) return renderText(shown.text, t, clock.daemonMs);
    return t('ui.site.in-sync-for', { duration: formatDuration(forMs - (forMs % 60_000), t) });
  });
  const directions = $derived([t('ui.site.to', { own }), t('ui.site.from', { own })] as const);
</script>

<Page title={name || t('ui.page.clusters')} parent="clusters">
  {#snippet sign()}
    <KindMark
      kind={(isOwn ? current?.registry?.kind : site?.peer?.registryKind) ?? ''}
      own={isOwn}
      size={44}
    />
  {/snippet}
  {#snippet badge()}
    {#if isKnown}
      <StateBadge chip tone={shown?.tone ?? 'unknown'} word={stateText} />
      {#if isOwn}<span class="tag" data-tone="busy">{t('ui.site.own')}</span>{/if}
      <GoTag site={name} />
    {/if}
  {/snippet}
  {#snippet sentence()}
    {#if current === undefined}
      <Loading text={t('ui.loading.members')} brief />
    {:else if isKnown}
      <SiteFacts {name} {site} {current} />
    {:else}
      <p>
        {t(current.pool?.expelled.includes(name) ? 'ui.site.expelled' : 'ui.site.unknown', {
          name,
        })}
      </p>
    {/if}
  {/snippet}
  {#snippet actions()}
    {#if current !== undefined && (isOwn || site?.peer !== undefined)}
      {#key name}<SiteActions {name} peer={site?.peer} {current} />{/key}
    {:else}
      <Button href={formatRoute({ page: 'clusters', query: {} })}>{t('ui.site.all')}</Button>
    {/if}
  {/snippet}

  <IncidentList incidents={[...problems, ...reported]} />
  {#if site !== undefined && isCutOff(site)}
    {#key name}<Impact site={name} isCutOff />{/key}
  {/if}
  {#if calls !== undefined}
    <div class="two">
      {#key name}<SiteCalls {calls} />{/key}
    </div>
  {/if}
  {#if history.error !== undefined && !isOutdated}
    <Failed
      what={t('ui.site.history')}
      error={history.error}
      shownSinceMs={history.loadedMs}
      onretry={() => void history.refresh()}
    />
  {/if}
  <!-- A site that is gone keeps its history for a month. -->
  {#if history.value !== undefined && (isKnown || history.value.spans.length > 0)}
    <Card padded>
      <Strip history={history.value} range="day" {isOwn} />
      <Strip history={history.value} range="month" {isOwn} />
    </Card>
    <div class="two">
      <Chart
        history={history.value}
        kind="delay"
        {isOwn}
        empty={goSites().includes(name) ? t('ui.site.go-delay') : undefined}
        names={isOwn ? [t('ui.site.slowest-in'), t('ui.site.slowest-out')] : directions}
      />
      <Chart
        history={history.value}
        kind="copies"
        {isOwn}
        names={isOwn ? [t('ui.site.copies-here'), t('ui.site.offered')] : directions}
      />
    </div>
  {/if}
  {#if current !== undefined && site?.peer !== undefined && site.peer.unheard !== true}
    <div class="two">
      <Directions {site} {current} />
      {#if !isCutOff(site)}<Impact site={name} />{/if}
    </div>
    <Differences cluster={name} />
  {/if}
  {#if current?.summary?.conditions.some(having('area', 'export')) && isOwn && !isOutdated}
    <Differences cluster={name} isOwn />
  {/if}
  {#if isOwn && current?.registry !== undefined}
    <ReadLoad registry={current.registry} {isOutdated} />
  {/if}
  {#if isKnown && isOwn}<ReplicasCard />{/if}
  {#if members.length > 0}<MemberTable {members} />{/if}
</Page>

<style>
  .two {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 440px), 1fr));
    gap: var(--space-4);
  }
</style>
