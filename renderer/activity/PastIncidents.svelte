<!-- The last incidents that are over. -->
<script lang="ts">
  import { groupHistory, isOpen } from '../../proto/status/incidents.ts';
  import Failed from '../components/Failed.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { status } from '../lib/status.svelte.ts';
  import { countRecent } from './incident-words.ts';
  import IncidentLine from './IncidentLine.svelte';

  interface Props {
    limit: number;
    /** Set to the number of incidents that ended in the last 24 hours; `undefined` while that is unknown. */
    count?: number | undefined;
  }
  let { limit, count = $bindable() }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();

  const incidents = new Resource(() =>
    daemon.incidents({ cluster: '', limit: 1_000, troubles: true }),
  );
  const all = $derived(incidents.value?.incidents);
  const past = $derived(
    groupHistory(
      (all ?? []).filter((one) => !isOpen(one)),
      status.sites,
    ).slice(0, limit),
  );

  $effect(() => {
    dependOn(daemonState.pulse);
    void incidents.refresh();
  });
  $effect(() => {
    count = all && countRecent(all, clock.daemonMs, status.sites);
  });
</script>

{#if incidents.error !== undefined && daemonState.connection.state === 'connected'}
  <Failed
    what={t('ui.activity.problems')}
    error={incidents.error}
    shownSinceMs={incidents.loadedMs}
    onretry={() => void incidents.refresh()}
  />
{/if}
{#if past.length > 0}
  <ol aria-label={t('ui.activity.incidents')}>
    {#each past as group (group[0].id)}<li><IncidentLine {group} /></li>{/each}
  </ol>
{/if}

<style>
  ol {
    padding: 0;
    list-style: none;
  }
  li {
    border-top: 1px solid var(--line);
  }
</style>
