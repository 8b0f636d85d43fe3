<!-- Removals that wait for a decision: the facts of each site first, then its services. -->
<script lang="ts">
  import { SvelteSet } from 'svelte/reactivity';
  import {
    decideHeld,
    servicesSubject,
    siteSubject,
    type Subject,
  } from '../../proto/actions/held.ts';
  import { obstacleLines } from '../../proto/actions/obstacles.ts';
  import {
    countsOf,
    elsewhereTexts,
    missingText,
    waitingOnlyElsewhere,
  } from '../../proto/control/held-facts.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { perform } from '../actions/sites.ts';
  import HeldEverywhere from '../all-sites/HeldEverywhere.svelte';
  import type { Proposal } from '../all-sites/offers.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import { loadAllRows, type Progress } from '../components/export-list.ts';
  import ExportMenu from '../components/ExportMenu.svelte';
  import Failed from '../components/Failed.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Loading from '../components/Loading.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import SiteChoice from '../components/SiteChoice.svelte';
  import { sorted, sortingOf } from '../components/table/sorting.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { reasonText, stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { copyColumns } from './copy-columns.ts';
  import { keyOf, type Decisions } from './decision.ts';
  import DecisionButtons from './DecisionButtons.svelte';
  import MissingTable from './MissingTable.svelte';
  import ServiceTable from './ServiceTable.svelte';
  import SiteFacts from './SiteFacts.svelte';

  const { t } = language;
  const { daemon } = getHost();
  /** Services are drawn in steps. The filter finds those beyond the last one. */
  const step = 200;
  const maxRows = 10_000;

  let limit = $state(step);
  /** Returns the present subject of the open dialog. */
  let asked = $state.raw<() => Subject | undefined>();
  /** As a text, so that the dialog is only planned again if something has changed. */
  const askedJson = $derived(JSON.stringify(asked?.() ?? null));
  const approval = $derived.by(() => {
    const of = JSON.parse(askedJson) as Subject | null;
    return of && of.count > 0 ? decideHeld({ method: 'approve', of }) : undefined;
  });
  let proposal = $state.raw<Proposal>();
  const propose = (next: Proposal): void => void (proposal = next);
  const chosen = new SvelteSet<string>();
  const cluster = $derived(router.get('cluster'));
  const text = $derived(router.get('text'));
  /** The daemon knows one order, so another one needs all rows. */
  const loaded = $derived(sortingOf().sortBy === '' ? limit : maxRows);
  const held = new Resource(() => daemon.reviewHeld({ cluster, text, offset: 0, limit: loaded }));
  const review = $derived(held.value);
  const sites = $derived(review?.sites ?? []);
  const services = $derived(
    sorted(review?.services ?? [], {
      service: ({ name }) => name,
      site: (service) => service.cluster,
      held: (service) => countsOf(service).waiting,
      left: ({ leftUp }) => leftUp,
      answer: (service) => countsOf(service).answering,
    }).slice(0, limit),
  );
  const missing = $derived(cluster === '' ? review?.missing : undefined);
  const total = $derived(review?.total ?? 0);
  const waiting = $derived(sites.filter((site) => countsOf(site).waiting > 0));
  const kept = $derived(sites.reduce((sum, site) => sum + countsOf(site).kept, 0));
  const selected = $derived(services.filter((row) => chosen.has(keyOf(row))));
  const isConnected = $derived(daemonState.connection.state === 'connected');
  const holding = $derived((daemonState.state?.peers?.peers ?? []).filter((peer) => peer.held > 0));

  const headline = $derived.by(() => {
    const count = waiting.reduce((sum, site) => sum + countsOf(site).waiting, 0);
    if (waiting.length > 1) return t('held.headline-sites', { count, sites: waiting.length });
    if (waiting[0]) return t('held.headline', { count, cluster: waiting[0].cluster });
    if (review === undefined || !isConnected) return t('ui.page.held');
    if (missing !== undefined) return t('ui.held.missing.title');
    if (kept > 0) return t('ui.held.kept-title', { count: kept });
    if (cluster !== '') return t('ui.held.none-of', { cluster });
    return t(
      waitingOnlyElsewhere(review).length > 0 ? 'ui.held.only-elsewhere' : 'ui.held.none-here',
    );
  });

  $effect(() => {
    dependOn(daemonState.pulse);
    void held.refresh();
  });

  // With nothing left to ask about, the dialog closes for good.
  $effect(() => {
    if (approval === undefined) asked = undefined;
  });

  const decisions: Decisions = {
    remove: (subject) => (asked = subject),
    keep: (of, forMs) =>
      void perform(decideHeld({ method: 'keep', of, forMs }), daemon).then(settle),
  };

  async function settle(isDone: boolean): Promise<void> {
    if (isDone) chosen.clear();
    await held.refresh();
  }

  function allCopies(progress: Progress) {
    const filter = { cluster, text, originServiceId: '' };
    return loadAllRows(
      (offset, rows) => daemon.heldCopies({ ...filter, offset, limit: rows }),
      ({ id }) => id,
      progress,
    );
  }
</script>

<Page title={t('ui.page.held')} {headline}>
  {#snippet sentence()}
    <p>
      {#if review === undefined}
        <Loading text={t('ui.loading.held')} error={held.error} brief />
      {:else if waiting.length > 0 && !access.may('approve')}
        {t('ui.held.read-only')}
      {:else if waiting.length === 0 && missing !== undefined}
        {t('ui.held.missing.remedy')}
      {:else if waiting.length === 0 && kept > 0}
        {t('ui.held.kept-about')}
      {:else}
        {t(waiting.length > 0 ? 'ui.held.nothing-removed' : 'ui.empty.held')}
      {/if}
    </p>
  {/snippet}
  {#snippet actions()}
    {#if cluster !== '' || sites.length > 1}
      <SiteChoice names={[...sites, ...holding].map((site) => site.cluster).sort()} />
    {/if}
    {#if sites.length > 0}<ExportMenu
        name="removals"
        columns={copyColumns(t)}
        rows={allCopies}
      />{/if}
  {/snippet}

  {#if held.error !== undefined && isConnected}
    <Failed
      what={t('ui.page.held')}
      error={held.error}
      shownSinceMs={held.loadedMs}
      onretry={() => void held.refresh()}
    />
  {/if}

  {#if review !== undefined}
    {#each waiting as site (site.cluster)}<SiteFacts {site} {review} {decisions} {propose} />{/each}
    {#each waitingOnlyElsewhere(review) as origin (origin)}
      {@const [waits, unknown] = elsewhereTexts(origin, review, t)}
      <Notice
        tone="held"
        word={stateLabel('held')}
        text={reasonText(waits)}
        remedy={reasonText(unknown)}
      >
        {#snippet actions()}<HeldEverywhere {origin} {propose} />{/snippet}
      </Notice>
    {/each}
    {#if missing !== undefined}
      <p>{reasonText(missingText(missing))}</p>
      {#if missing.services.length > 0}<Card>
          <MissingTable services={missing.services} />
        </Card>{/if}
    {/if}
    {#each sites.filter((site) => !waiting.includes(site)) as site (site.cluster)}
      {@const counts = countsOf(site)}
      {@const from = counts.approved > 0 ? [site.cluster] : []}
      <div class="row second">
        <StateBadge tone="off" word={t('held.decided', { cluster: site.cluster, ...counts })} />
        {#if counts.kept > 0}
          <DecisionButtons size="low" subject={siteSubject(site, services, true)} {decisions} />
        {/if}
      </div>
      {#each obstacleLines({ from }, daemonState.state, t) as line (line)}
        <p class="note" data-tone="warn">{line}</p>
      {/each}
    {/each}
  {/if}

  {#if sites.length > 0}
    <div class="tools above">
      <FilterBox
        value={text}
        label={t('ui.held.filter')}
        onchange={(value: string) => router.refine({ text: value })}
      />
      {#if selected.length > 0}
        {@const areKept = selected.every((row) => countsOf(row).waiting === 0)}
        <div class="row end" role="group" aria-label={t('ui.held.decide')}>
          <span class="second">{t('ui.held.chosen', { count: selected.length })}</span>
          <DecisionButtons subject={servicesSubject(selected, sites, areKept)} {decisions} />
        </div>
      {/if}
    </div>
    {#if services.length === 0}
      <p class="quiet">{t('ui.empty.filtered')}</p>
    {:else}
      <Card><ServiceTable {services} {text} {chosen} {decisions} /></Card>
    {/if}
    {#if total > services.length}
      <div>
        <Button disabled={limit >= maxRows} onclick={() => (limit += step)}>
          {t('ui.table.more', { count: total - services.length })}
        </Button>
      </div>
    {/if}
  {/if}
</Page>

{#if proposal !== undefined}<ActionDialog
    {...proposal}
    onclose={() => (proposal = undefined)}
  />{/if}
{#if approval !== undefined}
  <ActionDialog
    action={approval}
    onclose={() => (asked = undefined)}
    ondone={() => void settle(true)}
    notesResult
  />
{/if}

<style>
  /* The buttons for the selection stay in view in a long list. */
  .above {
    position: sticky;
    inset-block-start: 0;
    z-index: 1;
    margin-block: calc(-1 * var(--space-2));
    padding-block: var(--space-2);
    background: var(--surface);
  }
</style>
