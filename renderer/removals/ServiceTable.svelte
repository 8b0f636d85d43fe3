<!-- Held removals by service. A row opens to its copies. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import { SvelteMap, type SvelteSet } from 'svelte/reactivity';
  import { countsOf, isLosing } from '../../proto/control/held-facts.ts';
  import type { HeldService } from '../../proto/gen/syncer/control/v1/held.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { formatCount } from '../lib/format.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import CopyTable from './CopyTable.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { keyOf, type Decisions } from './decision.ts';

  interface Props {
    services: readonly HeldService[];
    /** The filter, which also applies to the copies. */
    text: string;
    /** By `keyOf`. */
    chosen: SvelteSet<string>;
    decisions: Decisions;
  }
  const { services, text, chosen, decisions }: Props = $props();
  const { t } = language;
  const toggled = new SvelteMap<string, boolean>();
  const mayChoose = $derived(access.may('keep'));
  const chosenCount = $derived(services.filter((row) => chosen.has(keyOf(row))).length);

  function choose(rows: readonly HeldService[], isChosen: boolean): void {
    for (const row of rows) chosen[isChosen ? 'add' : 'delete'](keyOf(row));
  }
</script>

<div class="scroll-x">
  <table>
    <thead>
      <tr>
        {#if mayChoose}
          <td class="box">
            <input
              type="checkbox"
              aria-label={t('ui.held.choose-all')}
              checked={chosenCount === services.length}
              indeterminate={chosenCount > 0 && chosenCount < services.length}
              onchange={(event) => choose(services, event.currentTarget.checked)}
            />
          </td>
        {/if}
        <th scope="col"><SortButton by="service" text={t('ui.column.service')} /></th>
        <th scope="col"><SortButton by="site" text={t('ui.column.cluster')} /></th>
        <th scope="col"><SortButton by="held" text={t('ui.column.held')} /></th>
        <th scope="col"><SortButton by="left" text={t('ui.held.column.left')} /></th>
        <th scope="col" class="roomy">
          <SortButton by="answer" text={t('ui.held.column.answer')} />
        </th>
      </tr>
    </thead>
    <tbody>
      {#each services as service (keyOf(service))}
        {@const key = keyOf(service)}
        {@const { waiting, kept, answering, notAnswering } = countsOf(service)}
        {@const isOpen = toggled.get(key) ?? (text !== '' && services.length === 1)}
        {@const left = t('ui.held.left', { count: service.leftUp })}
        <tr class:chosen={chosen.has(key)}>
          {#if mayChoose}
            <td class="box">
              <input
                type="checkbox"
                aria-label={t('ui.held.choose', { instance: service.name })}
                checked={chosen.has(key)}
                onchange={(event) => choose([service], event.currentTarget.checked)}
              />
            </td>
          {/if}
          <th scope="row">
            <button
              type="button"
              class="row tight"
              aria-expanded={isOpen}
              onclick={() => toggled.set(key, !isOpen)}
            >
              {#if isOpen}<ChevronDown size={14} />{:else}<ChevronRight size={14} />{/if}
              <span>
                {service.name}
                <span class="small quiet">{service.app} {service.version}</span>
              </span>
            </button>
          </th>
          <td class="words second">{service.cluster}</td>
          <td class="num">
            {#if waiting > 0 || kept === 0}{formatCount(waiting, language.locale)}{/if}
            {#if kept > 0}<span class="tag">{t('ui.held.kept-count', { count: kept })}</span>{/if}
          </td>
          <td class="num second">
            {#if isLosing(service)}<StateBadge
                tone="bad"
                word={left}
                chip
              />{:else if waiting > 0}{left}{:else}–{/if}
          </td>
          <td class="num second roomy">
            {#if answering + notAnswering > 0}
              {t('held.answering', { answering, tried: answering + notAnswering })}
            {:else}
              <span class="quiet">{stateLabel('unknown')}</span>
            {/if}
          </td>
        </tr>
        {#if isOpen}
          <tr>
            <td class="copies" colspan={mayChoose ? 6 : 5}>
              <CopyTable {service} {text} {decisions} />
            </td>
          </tr>
        {/if}
      {/each}
    </tbody>
  </table>
</div>

<style>
  .box {
    width: 0;
    padding-inline-end: 0;
  }
  input {
    display: block;
  }
  button {
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    cursor: pointer;
    text-align: start;
  }
  .chosen {
    background: var(--accent-soft);
  }
  .copies {
    padding: 0 0 0 var(--space-8);
    background: var(--surface-sunken);
  }
</style>
