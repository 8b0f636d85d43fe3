<!-- Entries of the activity log, newest first. -->
<script lang="ts">
  import { shownAction } from '../../proto/text/shown-action.ts';
  import type { Activity } from '../../proto/gen/syncer/control/v1/control.ts';
  import { authorText, changeClauses } from '../../proto/rules/change-text.ts';
  import { renderSentence } from '../../proto/status/health.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { actionLabel, addressOf, reasonText } from '../lib/labels.ts';
  import Time from './Time.svelte';
  import TimelineChange from './TimelineChange.svelte';

  interface Props {
    entries: readonly Activity[];
    /** For a panel: the reason is below the entry instead of beside it. */
    narrow?: boolean;
  }
  const { entries, narrow = false }: Props = $props();
  const { t } = language;

  /** Reasons that are not shown, because they only repeat what is obvious from the entry. */
  const idle = new Set([
    'reason.written',
    'reason.one-peer',
    'reason.stop-ordered',
    'reason.restart-ordered',
    'reason.invited',
  ]);
  const reasonOf = ({ reason, change, timeMs }: Activity): string => {
    if (change !== undefined) return renderSentence(changeClauses(change), t, timeMs);
    return idle.has(reason?.key ?? '') ? '' : reasonText(reason);
  };
  /** What concerns one replica, and not its whole site. */
  const ofMachine = new Set(['started', 'stop', 'restart', 'left-pool', 'configured', 'signed-in']);
  /** An open change stays open while new entries come in above it. */
  const keyOf = ({ change, node = '' }: Activity, index: number) =>
    change === undefined ? index : `${change.id} ${node}`;

  const signs: Readonly<Record<string, string>> = {
    created: '+',
    imported: '+',
    'service-created': '+',
    updated: '~',
    replaced: '~',
    withheld: '~',
    offered: '~',
    removed: '−',
    'service-removed': '−',
    held: '!',
    failed: '×',
    refused: '×',
    paused: '‖',
    resumed: '▸',
  };
</script>

<ol class:narrow aria-label={t('ui.timeline.label')}>
  {#each entries as entry, index (keyOf(entry, index))}
    <li>
      <span class="time quiet num"><Time timeMs={entry.timeMs} /></span>
      <span class="action {shownAction(entry)}">
        <span class="sign" aria-hidden="true">{signs[shownAction(entry)] ?? '·'}</span>
        {actionLabel(shownAction(entry))}
      </span>
      <div class="what">
        {#if entry.service !== ''}
          {#if narrow}
            <b>{entry.service}</b>
          {:else}
            <a
              class="service"
              href={formatRoute({ page: 'service', query: { name: entry.service } })}
            >
              {entry.service}
            </a>
          {/if}
        {/if}
        {#if entry.instance !== '' && entry.reason?.key !== 'reason.address-changed'}
          {#if narrow}
            <code title={entry.instance}>{addressOf(entry)}</code>
          {:else}
            <a
              href={formatRoute({
                page: 'instances',
                query: { text: entry.instance, row: entry.instance },
              })}
            >
              <code title={entry.instance}>{addressOf(entry)}</code>
            </a>
          {/if}
        {/if}
        {#if !reasonOf(entry).includes(entry.cluster)}
          <span class="quiet">{entry.cluster}</span>
        {/if}
        {#if entry.by !== undefined && entry.by.name !== ''}
          <span class="by">{t('ui.timeline.by', { name: entry.by.name })}</span>
        {:else if entry.change !== undefined}
          <span>{reasonText(authorText('', entry.change.source))}</span>
        {/if}
        {#if entry.node !== undefined && ofMachine.has(entry.action)}
          <span class="quiet">{entry.node}</span>
        {/if}
        {#if reasonOf(entry) !== ''}
          <span class="quiet">{reasonOf(entry)}</span>
        {/if}
        {#if entry.change !== undefined}<TimelineChange
            change={entry.change}
            node={entry.node}
          />{/if}
      </div>
    </li>
  {/each}
</ol>

<style>
  ol {
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
    grid-template-columns: max-content 156px minmax(0, 1fr);
    align-items: baseline;
    gap: var(--space-3);
    padding: var(--space-2) 0 7px;
    border-bottom: 1px solid var(--line);
  }
  li:last-child {
    border-bottom: 0;
  }
  .time {
    min-width: 62px;
  }
  .sign {
    display: inline-block;
    width: 14px;
    font-family: var(--font-mono);
    font-weight: 600;
    color: var(--text-quiet);
  }
  .held .sign,
  .failed .sign,
  .refused .sign {
    color: var(--state-warn);
  }
  /* Wraps instead of cutting off names and reasons. */
  .what {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-2);
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .service {
    color: inherit;
  }
  @media (width <= 820px) {
    li {
      grid-template-columns: max-content minmax(0, 1fr);
      gap: 0 var(--space-3);
    }
    .what {
      grid-column: 1 / -1;
    }
  }
  .narrow li {
    grid-template-columns: max-content minmax(0, 1fr);
  }
  .narrow .what {
    grid-column: 1 / -1;
  }
</style>
