<!-- One incident in a sentence; its decisions are read when somebody opens it. -->
<script lang="ts">
  import type { Incident } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderSentence } from '../../proto/health.ts';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Timeline from '../components/Timeline.svelte';
  import type { Tone } from '../components/tone.ts';
  import { getHost } from '../lib/context.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';

  const { incident }: { incident: Incident } = $props();
  const { t } = language;
  const { daemon } = getHost();
  /** Decisions that are shown of one incident. */
  const most = 100;

  const goesOn = $derived(incident.toMs === undefined);
  /** A pause is intended, so it is not shown as a warning. */
  const tone: Tone = $derived(!goesOn ? 'good' : incident.kind === 'paused' ? 'paused' : 'warn');
  const decisions = new Resource(() =>
    daemon.activity({
      cluster: incident.cluster,
      service: '',
      instance: '',
      action: '',
      limit: most,
      beforeMs: incident.lastMs + 1,
    }),
  );
  const entries = $derived(
    (decisions.value?.entries ?? []).filter(({ timeMs }) => timeMs >= incident.fromMs),
  );
</script>

<details ontoggle={(event) => event.currentTarget.open && void decisions.refresh()}>
  <summary>
    <StateBadge
      {tone}
      word={t(goesOn ? 'ui.activity.goes-on' : 'ui.activity.is-over')}
      compact
      calm
    />
    <span>{renderSentence(incident.text, t, clock.todayMs)}</span>
  </summary>
  {#if decisions.error !== undefined}
    <Failed
      what={t('ui.activity.decisions')}
      error={decisions.error}
      onretry={() => void decisions.refresh()}
    />
  {:else if decisions.value === undefined}
    <p class="quiet"><Loading text={t('ui.loading.activity')} brief /></p>
  {:else if entries.length === 0}
    <p class="quiet">{t('ui.activity.no-decisions')}</p>
  {:else}
    <Timeline {entries} />
    {#if entries.length === most}<p class="quiet">{t('ui.activity.most', { count: most })}</p>{/if}
  {/if}
</details>

<style>
  summary {
    display: flex;
    align-items: baseline;
    gap: var(--space-2);
    padding: 5px 0;
    list-style: none;
  }
  summary span {
    min-width: 0;
    overflow-wrap: anywhere;
  }
  summary::after {
    margin-inline-start: auto;
    color: var(--text-quiet);
    content: '▾';
  }
  details[open] summary::after {
    content: '▴';
  }
</style>
