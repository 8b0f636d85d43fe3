<!-- The overview: one verdict with its action, open incidents, four figures, and the topology. -->
<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { answerText, causeText, lossText } from '../../proto/control/held-facts.ts';
  import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderText } from '../../proto/status/health.ts';
  import { groupIncidents, listingOf } from '../../proto/status/incidents.ts';
  import PastIncidents from '../activity/PastIncidents.svelte';
  import Button from '../components/Button.svelte';
  import Loading from '../components/Loading.svelte';
  import Page from '../components/Page.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { toneOf } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { fleet, status } from '../lib/status.svelte.ts';
  import { target } from '../lib/target.ts';
  import { overallState } from '../shell/overall-state.ts';
  import PauseMenu from '../site/PauseMenu.svelte';
  import InviteDialog from '../sites/InviteDialog.svelte';
  import { openInvitation } from '../sites/open-invitation.ts';
  import ActionButton from './ActionButton.svelte';
  import IncidentList from './IncidentList.svelte';
  import PoolCard from './PoolCard.svelte';
  import VerdictSign from './VerdictSign.svelte';

  const { t } = language;
  const { daemon } = getHost();
  const pool = $derived(daemonState.state);
  const isOutdated = $derived(daemonState.connection.state !== 'connected');
  const { sites } = $derived(status);
  const verdict = $derived(isOutdated ? undefined : status.current?.verdict);
  const open = $derived(status.incidents.filter((one) => listingOf(one) !== 'usual'));
  const hasOpen = $derived(open.length > 0);
  let isInviting = $state(false);
  let pastCount = $state<number | undefined>();

  // Cause and consequence cost a pass over the held copies, so they are not in the state.
  const held = new Resource(() =>
    daemon.reviewHeld({ cluster: '', text: '', offset: 0, limit: 1 }),
  );
  const isHolding = $derived(!isOutdated && (pool?.figures?.held ?? 0) > 0);
  $effect(() => {
    dependOn(daemonState.pulse);
    if (isHolding) void held.refresh();
    else held.clear();
  });
  /** With several sites, the facts of one would pass for those of all. */
  const heldSite = $derived.by(() => {
    const holding = sites.filter(({ peer }) => peer !== undefined && peer.held > 0);
    if (holding.length !== 1) return undefined;
    return held.value?.sites.find(({ cluster }) => cluster === holding[0]?.name);
  });
  /** The incidents stand directly below the verdict, which need not repeat them. */
  const isListed = (text: Text): boolean =>
    open.some(({ condition }) => JSON.stringify(condition?.text) === JSON.stringify(text));
  const detail = $derived(
    verdict?.tone === 'held' && heldSite !== undefined
      ? [causeText(heldSite)]
      : (verdict?.detail ?? []).filter((text) => !isListed(text)),
  );
</script>

{#snippet incidents()}
  <section aria-labelledby="incidents">
    <div class="title row">
      <h2 id="incidents">{t('ui.overview.incidents')}</h2>
      <span class="quiet">
        {isOutdated
          ? t('ui.overview.unknown')
          : t('ui.overview.incident-counts', {
              open: groupIncidents(open).length,
              elsewhere: status.current?.openElsewhere ?? 0,
              past: pastCount ?? 0,
            })}
      </span>
      <a class="small end" href={formatRoute({ page: 'activity', query: {} })}>
        {t('ui.overview.all-events')}
      </a>
    </div>
    <IncidentList
      incidents={open}
      heldFacts={heldSite === undefined ? [] : [lossText(heldSite), answerText(heldSite)]}
    />
    <PastIncidents limit={hasOpen ? 0 : 3} bind:count={pastCount} />
  </section>
{/snippet}

<Page
  title={t('ui.page.overview')}
  headline={verdict === undefined
    ? t('ui.overview.no-verdict', { state: overallState() })
    : renderText(verdict.headline, t, clock.todayMs)}
  verdict
  withoutPinned
>
  {#snippet sign()}<VerdictSign tone={verdict?.tone ?? toneOf(overallState())} />{/snippet}
  {#snippet sentence()}
    {#if verdict !== undefined}
      <p>{detail.map((text) => renderText(text, t, clock.daemonMs)).join(' ')}</p>
    {:else if daemonState.connection.state === 'connecting'}
      <Loading text={t('ui.overview.not-yet')} brief />
    {/if}
  {/snippet}
  {#snippet actions()}
    {#if verdict !== undefined}
      {#if !target && fleet.sites.some(({ isOwn, needsYou }) => needsYou && !isOwn)}
        <Button href="#/all-sites" size={verdict.action === undefined ? 'normal' : 'high'}>
          {t('ui.page.all-sites')}
        </Button>
      {/if}
      {#if pool?.figures?.pausedAll !== true}
        <PauseMenu
          site=""
          isPaused={false}
          label={t('ui.pause.pause')}
          size={verdict.action === undefined ? 'normal' : 'high'}
        />
      {/if}
      {#if sites.length === 0 && pool?.registry?.reason === 'unreachable'}
        <!-- Without any other site, the address is probably wrong. -->
        <Button
          does="applyConfig"
          kind="main"
          size="high"
          href={formatRoute({ page: 'wizard', query: { step: 'registry' } })}
        >
          {t('ui.overview.set-registry')}
        </Button>
      {:else if verdict.action !== undefined}
        <ActionButton action={verdict.action} isMain />
      {:else if sites.length > 0}
        <Button does="invite" icon={Plus} onclick={() => (isInviting = true)}>
          {t('ui.overview.invite')}
        </Button>
      {/if}
    {/if}
  {/snippet}

  {#if pool !== undefined}
    {#if hasOpen}{@render incidents()}{/if}
    <PoolCard
      {pool}
      {sites}
      {isOutdated}
      hasMainAction={verdict?.action !== undefined}
      oninvite={() => (isInviting = true)}
    />
    {#if !hasOpen}{@render incidents()}{/if}
  {/if}
</Page>

{#if isInviting}
  <InviteDialog address={openInvitation(pool)} onclose={() => (isInviting = false)} />
{/if}

<style>
  .title {
    margin-bottom: var(--space-2);
  }
</style>
