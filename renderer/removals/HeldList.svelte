<!-- Held removals to choose from, grouped by reason. -->
<script lang="ts">
  import type { HeldRemoval } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Time from '../components/Time.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { reasonText, stateLabel, toneOf } from '../lib/labels.ts';
  import { groupsOf } from './groups.ts';

  interface Props {
    removals: readonly HeldRemoval[];
    chosen: ReadonlySet<string>;
    onchoose: (ids: ReadonlySet<string>) => void;
    /** Decides about a whole group. */
    onkeep: (removals: readonly HeldRemoval[]) => void;
    onremove: (removals: readonly HeldRemoval[]) => void;
  }
  const { removals, chosen, onchoose, onkeep, onremove }: Props = $props();
  const { t } = language;

  /** More rows are drawn on demand: a whole cluster may be held at once. */
  const step = 200;
  let drawn = $state(step);
  const groups = $derived(groupsOf(removals, ({ reason }) => reasonText(reason)));

  const isAll = (some: readonly HeldRemoval[]): boolean => some.every(({ id }) => chosen.has(id));
  const isSome = (some: readonly HeldRemoval[]): boolean => some.some(({ id }) => chosen.has(id));

  /** Chooses all of them, or none where all are chosen. */
  function toggle(some: readonly HeldRemoval[]): void {
    const ids = new Set(some.map(({ id }) => id));
    const others = [...chosen].filter((id) => !ids.has(id));
    onchoose(new Set(isAll(some) ? others : [...others, ...ids]));
  }
</script>

{#snippet box(some: readonly HeldRemoval[], label: string)}
  <input
    type="checkbox"
    aria-label={label}
    checked={isAll(some)}
    indeterminate={isSome(some) && !isAll(some)}
    onchange={() => toggle(some)}
  />
{/snippet}

{#if groups.length > 1}
  <label class="all">
    {@render box(removals, t('ui.held.choose-all'))}
    {t('ui.held.choose-all')}
  </label>
{/if}
{#each groups as { id, cluster, reason, removals: held } (id)}
  {@const waiting = held.filter(({ decision }) => decision === 'waiting')}
  <section>
    <header>
      {@render box(held, t('ui.held.choose', { instance: `${cluster}: ${reason}` }))}
      <h2>{t('ui.held.group', { cluster, count: held.length })}</h2>
      {#if waiting.length > 0}
        <div class="orders">
          <Button does="keep" onclick={() => onkeep(waiting)}>{t('ui.held.keep-group')}</Button>
          <Button does="approve" kind="danger" onclick={() => onremove(waiting)}
            >{t('ui.held.remove-group', { count: waiting.length })}</Button
          >
        </div>
      {/if}
      <p class="quiet">{reason}</p>
    </header>
    <ul>
      {#each held.slice(0, drawn) as removal (removal.id)}
        <li class:chosen={chosen.has(removal.id)}>
          {@render box(
            [removal],
            t('ui.held.choose', {
              instance: removal.endpoint || removal.originInstanceId,
            }),
          )}
          <b>{removal.service}</b>
          <a href={formatRoute({ page: 'instances', query: { text: removal.id, row: removal.id } })}
            ><code title={removal.originInstanceId}
              >{removal.endpoint === ''
                ? removal.originInstanceId
                : removal.endpoint.split('?')[0]}</code
            ></a
          >
          {#if removal.decision !== 'waiting'}
            <StateBadge tone={toneOf(removal.decision)} word={stateLabel(removal.decision)} />
          {/if}
          <span class="quiet"><Time timeMs={removal.heldSinceMs} as="age" brief /></span>
        </li>
      {/each}
    </ul>
    {#if held.length > drawn}
      <button type="button" class="more" onclick={() => (drawn += step)}>
        {t('ui.table.more', { count: held.length - drawn })}
      </button>
    {/if}
  </section>
{/each}

<style>
  .all {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    padding-inline-start: var(--space-3);
  }
  section {
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
  }
  header {
    position: sticky;
    inset-block-start: 0;
    display: grid;
    grid-template-columns: max-content minmax(0, 1fr) max-content;
    align-items: center;
    gap: 0 var(--space-2);
    padding: var(--space-2) var(--space-3);
    background: var(--surface-raised);
  }
  .orders {
    display: flex;
    grid-row: span 2;
    gap: var(--space-2);
  }
  header p {
    grid-column: 2;
    overflow-wrap: anywhere;
  }
  ul {
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
    grid-template-columns: max-content minmax(0, 3fr) minmax(0, 2fr) max-content max-content;
    align-items: center;
    gap: var(--space-2);
    min-height: var(--row);
    padding: 2px var(--space-3);
    border-top: 1px solid var(--line);
  }
  li b {
    font-weight: 500;
    overflow-wrap: anywhere;
  }
  li a {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  li .quiet {
    grid-column: 5;
  }
  .chosen {
    background: var(--surface-selected);
  }
  .more {
    margin: var(--space-2) var(--space-3);
    border: 0;
    background: none;
    color: var(--accent);
    cursor: pointer;
  }
  @media (width <= 520px) {
    .orders {
      grid-row: 3;
      grid-column: 2;
      margin-top: var(--space-1);
    }
    li {
      grid-template-columns: max-content minmax(0, 1fr) max-content;
    }
    li .quiet {
      display: none;
    }
  }
</style>
