<!-- The services of a move. Those with nothing left to do are folded into one row. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import CircleQuestionMark from '@lucide/svelte/icons/circle-question-mark';
  import type { MoveReport, MoveService } from '../../proto/gen/syncer/control/v1/move.ts';
  import { harmless } from '../../proto/text/harmless.ts';
  import {
    unseenCallersText,
    movedSummary,
    moveStateText,
    sideName,
  } from '../../proto/text/move-text.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import FilterBox from '../components/FilterBox.svelte';
  import Segmented from '../components/Segmented.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted, sortingOf } from '../components/table/sorting.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { serviceRoute } from '../service/service-route.ts';
  import ServiceRow from './ServiceRow.svelte';
  import { countsByState, qualifiersOf, rowsOf, serviceCount, sortKeys } from './view.ts';

  interface Props {
    report: MoveReport;
    /** Loads more rows; undefined if no more can be shown. */
    onmore: (() => void) | undefined;
  }
  const { report, onmore }: Props = $props();
  const { t } = language;
  /** A shorter list needs no filter. */
  const longList = 40;

  let isUnfolded = $state(false);
  const text = $derived(router.get('text'));
  const shownState = $derived(router.get('state'));
  const isFiltered = $derived(text !== '' || shownState !== '');
  const all = $derived(serviceCount(report.counts));
  const { open, folded, more } = $derived(rowsOf(report, isFiltered || sortingOf().sortBy !== ''));
  const qualifiers = $derived(qualifiersOf(report.services));
  const [old, fresh] = $derived([sideName(report, 'from', t), sideName(report, 'to', t)]);
  const footnote = $derived(unseenCallersText(report, t));

  function toggle(): void {
    if (folded?.isLoaded === true) isUnfolded = !isUnfolded;
    else router.refine({ state: 'moved' });
  }
</script>

{#snippet row(service: MoveService)}
  <ServiceRow {service} {report}>
    <a href={formatRoute(serviceRoute({ name: service.name }))}>
      {harmless(service.name)}
    </a>
    {#if qualifiers.has(service.id)}
      <span class="small quiet">{harmless(qualifiers.get(service.id) ?? '')}</span>
    {/if}
  </ServiceRow>
{/snippet}

{#snippet footer()}
  <p class="footnote"><CircleQuestionMark size={14} />{footnote}</p>
{/snippet}

{#if all > longList || isFiltered}
  <div class="tools">
    <FilterBox
      value={text}
      label={t('ui.move.filter')}
      onchange={(value: string) => router.refine({ text: value })}
    />
    <Segmented
      label={t('move.column.state')}
      value={shownState}
      options={[
        { value: '', text: t('ui.move.all'), count: all },
        ...countsByState(report.counts)
          .toReversed()
          .map(({ state, count }) => ({ value: state, text: moveStateText(state, t), count })),
      ]}
      onchange={(value: string) => router.refine({ state: value })}
    />
  </div>
{/if}
{#if report.total === 0}
  <p class="quiet">{t(isFiltered ? 'ui.empty.filtered' : 'ui.move.empty')}</p>
{:else}
  <Card footer={footnote === '' ? undefined : footer}>
    <div class="scroll-x">
      <table aria-label={t('ui.page.services')}>
        <thead>
          <tr>
            <th scope="col"><SortButton by="service" text={t('move.column.service')} /></th>
            <th scope="col"><SortButton by="state" text={t('move.column.state')} /></th>
            <th scope="col" class="numeric wide">
              <SortButton by="old" text={t('move.column.at', { registry: old })} />
            </th>
            <th scope="col" class="new wide">
              <SortButton by="new" text={t('move.column.at', { registry: fresh })} />
            </th>
            <th scope="col">{t('move.column.asks', { registry: old })}</th>
            <th scope="col" class="roomy">{t('move.column.next')}</th>
          </tr>
        </thead>
        <tbody>
          {#each sorted(open, sortKeys) as service (service.id)}{@render row(service)}{/each}
          {#if more > 0}
            <tr>
              <td colspan="6">
                <Button kind="quiet" size="low" disabled={!onmore} onclick={() => onmore?.()}>
                  {t('ui.table.more', { count: more })}
                </Button>
              </td>
            </tr>
          {/if}
          {#if folded !== undefined}
            {@const isShown = isUnfolded && folded.isLoaded}
            <ServiceRow service={movedSummary(report)} {report}>
              <button type="button" class="row tight" aria-expanded={isShown} onclick={toggle}>
                {#if isShown}<ChevronDown size={14} />{:else}<ChevronRight size={14} />{/if}
                {t('ui.move.folded', { count: folded.count })}
              </button>
            </ServiceRow>
            {#if isShown}
              {#each folded.services as service (service.id)}{@render row(service)}{/each}
            {/if}
          {/if}
        </tbody>
      </table>
    </div>
  </Card>
{/if}

<style>
  thead th {
    min-width: 88px;
    height: 36px;
    padding-block: var(--space-1);
    overflow-wrap: anywhere;
    white-space: normal;
  }
  .new {
    border-inline-start: 1px solid var(--line);
  }
  a {
    color: inherit;
  }
  button {
    margin-inline-start: -3px;
    padding: 0;
    border: 0;
    background: none;
    white-space: nowrap;
    cursor: pointer;
  }
  .footnote {
    display: flex;
    gap: 6px;
    padding-block: var(--space-1);
  }
  .footnote :global(svg) {
    margin-top: 1px;
  }
</style>
