<!-- One incident; its entries of the log are read when somebody opens it. A group opens to its incidents. -->
<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import type { Incident } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { Group } from '../../proto/status/incidents.ts';
  import { renderSentence, textArgument } from '../../proto/status/health.ts';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Timeline from '../components/Timeline.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import ChangeDetail from './ChangeDetail.svelte';
  import { belongsTo, endOf } from './entries.ts';
  // oxlint-disable-next-line import/no-cycle -- this is how a Svelte component contains itself
  import IncidentEntry from './IncidentEntry.svelte';
  import IncidentLine from './IncidentLine.svelte';

  const { group }: { group: Group<Incident> } = $props();
  const incident = $derived(group[0]);
  const { t } = language;
  const { daemon } = getHost();
  /** Entries that are read, and those that are shown. */
  const read = 1_000;
  const shown = 20;

  let isOpen = $state(false);
  const { cluster } = $derived(incident);
  const service = $derived(textArgument(incident.text[0], 'service') ?? '');
  const log = new Resource(() => {
    const until = incident.toMs === undefined ? {} : { beforeMs: endOf(incident) };
    const wanted =
      incident.kind === 'configured'
        ? { action: 'configured', limit: shown }
        : { action: '', limit: read };
    return daemon.activity({ cluster, service, instance: '', ...wanted, ...until });
  });
  const entries = $derived(
    (log.value?.entries ?? []).filter((entry) => belongsTo(incident, entry)),
  );
  const until = $derived(new Date(endOf(incident)).toISOString());

  $effect(() => {
    if (isOpen && group.length === 1) void log.refresh();
  });
</script>

<details ontoggle={(event) => (isOpen = event.currentTarget.open)}>
  <summary>
    <IncidentLine {group} />
    <span class="chevron quiet"><ChevronRight size={14} /></span>
  </summary>
  {#if isOpen && group.length > 1}
    <div style:padding-inline-start="var(--space-4)">
      {#each group as one (one.id)}<IncidentEntry group={[one]} />{/each}
    </div>
  {:else if isOpen}
    <div class="section">
      {#if incident.kind !== 'configured'}<p>
          {renderSentence(incident.text, t, clock.todayMs)}
        </p>{/if}
      {#if log.error !== undefined}
        <Failed
          what={t('ui.activity.decisions')}
          error={log.error}
          onretry={() => void log.refresh()}
        />
      {:else if log.value === undefined}
        <p class="quiet"><Loading text={t('ui.loading.activity')} brief /></p>
      {:else if entries[0]?.change !== undefined}
        <ChangeDetail change={entries[0].change} node={entries[0].node} />
      {:else if entries.length > 0}
        <Timeline entries={entries.slice(0, shown)} />
      {/if}
      <a href={formatRoute({ page: 'activity', query: { view: 'log', cluster, service, until } })}>
        {t('ui.activity.all-of')}
      </a>
    </div>
  {/if}
</details>

<style>
  summary {
    display: flex;
    gap: var(--space-2);
    padding-inline: var(--space-4) var(--space-3);
    list-style: none;
    outline-offset: -2px;
  }
  summary:hover {
    background: var(--surface-hover);
  }
  .chevron {
    display: flex;
    align-items: center;
    height: var(--row);
  }
  details[open] > summary .chevron {
    rotate: 90deg;
  }
  .section {
    padding: var(--space-3) var(--space-4) var(--space-3) 42px;
    border-top: 1px solid var(--line);
    background: var(--surface-sunken);
  }
  a {
    align-self: start;
  }
</style>
