<!-- All sites as they describe themselves: one verdict, their incidents, the topology, and a table with trouble first. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { SvelteSet } from 'svelte/reactivity';
  import { restart } from '../../proto/actions/restart.ts';
  import { failuresOf, judgeFleet, presentReport } from '../../proto/status/fleet.ts';
  import type { FleetSite } from '../../proto/status/fleet-site.ts';
  import { renderText } from '../../proto/status/health.ts';
  import { fleetIncidents, groupIncidents, listingOf } from '../../proto/status/incidents.ts';
  import { isWorkstation } from '../../proto/status/workstation.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Dialog from '../components/Dialog.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Loading from '../components/Loading.svelte';
  import Page from '../components/Page.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { loadPart } from '../lib/load-part.ts';
  import { managedSites } from '../lib/managed-sites.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { machineDialogs, machineMethods, machineVerbs } from '../machines/dialogs.svelte.ts';
  import IncidentList from '../overview/IncidentList.svelte';
  import VerdictSign from '../overview/VerdictSign.svelte';
  import { overallState } from '../shell/overall-state.ts';
  import { stateText } from '../topology/site-words.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { fleet, status } from '../lib/status.svelte.ts';
  import FleetMap from './FleetMap.svelte';
  import FleetTable from './FleetTable.svelte';
  import GrantSteps from './GrantSteps.svelte';
  import { offersFor, type Proposal } from './offers.ts';
  import RecoveryNotice from './RecoveryNotice.svelte';
  import { hubOf } from './reported-map.ts';
  import { registryKindOf } from './site-facts.ts';
  import SiteActions from './SiteActions.svelte';

  const { t } = language;
  const { sites } = $derived(fleet);
  const isKnown = $derived(managedSites.isLoaded && daemonState.connection.state === 'connected');
  const verdict = $derived(isKnown ? judgeFleet(sites) : undefined);
  const behind = $derived(sites.filter(({ isBehind }) => isBehind).length);
  const waiting = $derived(sites.filter(({ managed }) => presentReport(managed)?.awaitsRestart));
  /** A workstation has no row and no overview, and its problem may be why nobody reports. */
  const ownProblems = $derived(
    status.incidents.filter(
      (one) => !one.failure && listingOf(one) !== 'pinned' && one.condition?.severity !== 'info',
    ),
  );
  const incidents = $derived(fleetIncidents(sites, failuresOf(sites)));

  let windowWidth = $state(innerWidth);
  const hub = $derived(windowWidth >= 900 && sites.length > 1 ? hubOf(sites) : undefined);
  const showsMap = $derived(router.get('view') !== 'table');
  const text = $derived(router.get('text'));
  const rows = $derived(text === '' ? sites : sites.filter(matches));
  const chosen = new SvelteSet<string>();
  const managed = $derived(
    rows.filter((site) => site.managed !== undefined || managedSites.isUnheard(site.name)),
  );
  const ticked = $derived(managed.filter(({ name }) => chosen.has(name)));
  let proposal = $state.raw<Proposal>();
  const propose = (next: Proposal): void => void (proposal = next);
  let isAdding = $state(false);
  let isExplaining = $state(false);

  function matches(site: FleetSite): boolean {
    const words = [
      site.name,
      stateText(site),
      registryKindOf(site),
      site.managed?.report?.registryAddress ?? '',
      site.version,
      site.isBehind ? t('ui.fleet.behind') : '',
    ];
    return words.some((word) => word.toLowerCase().includes(text.toLowerCase()));
  }
</script>

<svelte:window bind:innerWidth={windowWidth} />

<Page
  title={t('ui.page.all-sites')}
  headline={verdict === undefined
    ? t('ui.overview.no-verdict', {
        state: daemonState.connection.state === 'lost' ? overallState() : 'connecting',
      })
    : renderText(verdict.headline, t, clock.todayMs)}
  verdict
>
  {#snippet sign()}<VerdictSign tone={verdict?.tone ?? 'unknown'} />{/snippet}
  {#snippet sentence()}
    <p>
      {#if verdict === undefined}
        {#if daemonState.connection.state !== 'lost'}<Loading
            text={t('ui.overview.not-yet')}
            brief
          />{/if}
      {:else if sites.length === 0}
        {t('ui.fleet.empty')}
      {:else}
        {verdict.detail.map((one) => renderText(one, t, clock.todayMs)).join(' ') ||
          t('ui.fleet.live')}
        {#if behind > 0}{t('ui.fleet.behind-count', { count: behind })}{/if}
        {#if waiting.length > 0}
          {t('ui.fleet.await-restart', { count: waiting.length })}
          <Button
            size="low"
            does="restart"
            onclick={() => propose({ action: restart(), sites: waiting })}
          >
            {t('desktop.tray.restart')} …
          </Button>
        {/if}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    {#if sites.length > 0}
      <Button does="invite" onclick={() => (isExplaining = true)}>
        {t('ui.fleet.add')}
      </Button>
      {#each machineVerbs as verb (verb)}
        <Button does={machineMethods[verb]} onclick={() => (machineDialogs.open = { verb })}>
          {t(`action.${verb}.title`)} …
        </Button>
      {/each}
    {/if}
    <Button
      does="invite"
      kind={sites.length === 0 ? 'main' : 'plain'}
      icon={Plus}
      onclick={() => (isAdding = true)}
    >
      {t('ui.add.title')}
    </Button>
  {/snippet}

  {#if isKnown && isWorkstation(daemonState.state)}<IncidentList incidents={ownProblems} />{/if}
  <RecoveryNotice />
  {#if sites.length > 0}
    {#if incidents.length > 0}
      <section class="section" aria-labelledby="incidents">
        <div class="row">
          <h2 id="incidents">{t('ui.overview.incidents')}</h2>
          <span class="quiet">
            {t('ui.overview.incident-counts', {
              open: groupIncidents(incidents).length,
              elsewhere: 0,
              past: 0,
            })}
          </span>
        </div>
        <IncidentList {incidents} offers={(incident) => offersFor(incident, propose)} />
      </section>
    {/if}
    {#if hub !== undefined && showsMap}<FleetMap {sites} {hub} />{/if}
    <div class="tools">
      <FilterBox
        value={text}
        label={t('ui.sites.filter')}
        onchange={(value: string) => router.refine({ text: value })}
      />
      {#if hub !== undefined && !showsMap}
        <Button kind="quiet" onclick={() => router.refine({ view: '' })}>
          {t('ui.fleet.show-map')}
        </Button>
      {/if}
      {#if managed.length > 0 && access.may('pause')}
        {@const some = ticked.length > 0 ? ticked : managed}
        <div class="tools end" role="group" aria-labelledby="scope">
          <span id="scope" class="quiet">
            {t('ui.many.scope', { count: some.length, ticked: ticked.length > 0 })}
          </span>
          <SiteActions sites={some} {propose} />
        </div>
      {/if}
    </div>
    <Card padded={rows.length === 0}>
      {#if rows.length === 0}
        <p class="quiet" role="status">{t('ui.sites.no-match', { text })}</p>
      {:else}
        <div class="scroll-x">
          <FleetTable sites={rows} {chosen} onexplain={() => (isExplaining = true)} />
        </div>
      {/if}
    </Card>
  {:else if isKnown}
    <Card padded><GrantSteps /></Card>
  {/if}
</Page>

{#if proposal !== undefined}<ActionDialog
    {...proposal}
    onclose={() => (proposal = undefined)}
  />{/if}
{#if isAdding}
  {#await loadPart(import('../add-machine/AddMachine.svelte')) then { default: AddMachine }}
    <AddMachine onclose={() => (isAdding = false)} />
  {:catch error}
    <p role="alert">{describeFailure(error, t).text}</p>
  {/await}
{/if}
{#if isExplaining}
  <Dialog ofSeveralSites title={t('ui.fleet.add')} oncancel={() => (isExplaining = false)}>
    <GrantSteps />
  </Dialog>
{/if}
