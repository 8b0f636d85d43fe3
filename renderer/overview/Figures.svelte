<!-- The four figures above the topology. Each opens the page with its details. -->
<script lang="ts">
  import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
  import { isCounted, type SiteState } from '../../proto/status/site-state.ts';
  import { countedHere } from '../lib/counted-here.ts';
  import { formatCount, formatDelay } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, type Route } from '../lib/router.svelte.ts';
  import { ageText } from '../topology/site-words.ts';
  import { countsByTone, delayOf, keptCopies, lastDelayOf, type Delay } from './figures.ts';

  interface Props {
    state: State;
    sites: readonly SiteState[];
    isOutdated: boolean;
  }
  const { state, sites, isOutdated }: Props = $props();
  const { t } = language;
  /** After this time without a change, the delay is shown with its age. */
  const quietMs = 60_000;
  const figures = $derived(state.figures);
  const delay = $derived(delayOf(sites));
  const lastDelay = $derived(delay === undefined ? lastDelayOf(sites) : undefined);
  const down = $derived(figures?.servicesDown);
  const count = (value: number | undefined): string | undefined =>
    value === undefined ? undefined : formatCount(value, language.locale);
  const list = (parts: readonly string[]): string => parts.join(t('ui.overview.comma'));

  const sitesNote = $derived.by(() => {
    const counted = sites.filter(isCounted);
    const others = list(countsByTone(counted).map((one) => t('ui.overview.tone-count', one)));
    const relayed = sites.filter(({ relay }) => relay !== undefined).length;
    const total = counted.length;
    return others === ''
      ? t('ui.overview.of-sites', { total, relayed })
      : t('ui.overview.of-sites-with', { total, others });
  });
  const copiesNote = $derived.by(() => {
    const [held, kept] = [figures?.held ?? 0, keptCopies(sites)];
    const parts = [
      ...(held === 0 ? [] : [t('ui.overview.tone-count', { tone: 'held', count: held })]),
      ...(kept === 0 ? [] : [t('ui.overview.kept', { count: kept })]),
    ];
    if (parts.length > 0) return t('ui.overview.of-which', { parts: list(parts) });
    if (
      figures?.copiesDayAgo !== undefined &&
      countedHere(figures.foreignInstances) !== undefined
    ) {
      return t('ui.overview.in-a-day', { change: figures.foreignInstances - figures.copiesDayAgo });
    }
    const origins = sites.filter(({ peer }) => peer !== undefined && peer.copies > 0).length;
    return origins === 0 ? '' : t('ui.overview.from-sites', { count: origins });
  });
  const delayText = (ms: number): string =>
    `${delay?.isLowerBound === true ? '≥ ' : ''}${formatDelay(ms, language.locale)}`;
  function delayNote({ worstMs, atMs = state.nowMs }: Delay): string {
    const note = t('ui.overview.delay-note', { worst: delayText(worstMs), count: sites.length });
    return state.nowMs - atMs < quietMs ? note : list([note, ageText(atMs)]);
  }
</script>

{#snippet figure(name: string, route: Route, value?: string, note = '', isBad = false)}
  {@const isKnown = value !== undefined && !isOutdated}
  <a href={formatRoute(route)} data-tone={isBad && isKnown ? 'bad' : undefined}>
    <span class="small medium quiet">{name}</span>
    <span class="value">
      <b class="num">{isKnown ? value : '–'}</b>
      <span class="small quiet">
        {isKnown || (note !== '' && !isOutdated) ? note : t('ui.overview.unknown')}
      </span>
    </span>
  </a>
{/snippet}

<div class="figures" role="group" aria-label={t('ui.overview.figures')}>
  {@render figure(
    t('ui.overview.sites'),
    { page: 'clusters', query: {} },
    count(sites.filter(({ kind }) => kind === 'in-sync').length),
    sitesNote,
  )}
  {@render figure(
    t('ui.overview.nothing-up'),
    { page: 'services', query: down === 0 ? {} : { view: 'attention' } },
    count(down),
    down === undefined || figures?.services === undefined
      ? ''
      : t('ui.overview.of-services', { total: figures.services, unsure: keptCopies(sites) > 0 }),
    down !== 0,
  )}
  {@render figure(
    t('ui.overview.copies'),
    { page: 'instances', query: {} },
    count(countedHere(figures?.foreignInstances)),
    copiesNote,
  )}
  {#if lastDelay}
    {@render figure(
      t('ui.overview.last-delay'),
      { page: 'clusters', query: {} },
      delayText(lastDelay.ms),
      ageText(lastDelay.atMs),
    )}
  {:else}
    {@render figure(
      t('ui.overview.delay'),
      { page: 'clusters', query: {} },
      delay && delayText(delay.medianMs),
      delay === undefined
        ? sites.some(({ inward }) => inward.flows)
          ? t('ui.overview.not-measured')
          : ''
        : delayNote(delay),
    )}
  {/if}
</div>

<style>
  .figures {
    display: grid;
    grid-template-columns: repeat(4, minmax(0, 1fr));
    gap: 1px;
    border-bottom: 1px solid var(--line);
    background: var(--line);
  }
  a {
    display: flex;
    flex-direction: column;
    gap: 3px;
    padding: 13px var(--space-4) var(--space-3);
    outline-offset: -3px;
    background: var(--surface);
    color: var(--text);
    text-decoration: none;
  }
  a:hover {
    background: var(--surface-hover);
  }
  a[data-tone] {
    background: var(--tone-soft);
    color: var(--tone);
  }
  .value {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 6px;
  }
  b {
    font: var(--type-title);
    font-variant-numeric: tabular-nums;
    letter-spacing: -0.02em;
  }
  @media (width < 900px) {
    .figures {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }
  }
</style>
