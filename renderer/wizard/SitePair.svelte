<!-- This site and the one that it has joined, with the delays that were measured between them. -->
<script lang="ts">
  import type { Peer, State } from '../../proto/gen/syncer/control/v1/control.ts';
  import { siteStates } from '../../proto/status/site-state.ts';
  import KindMark from '../components/KindMark.svelte';
  import { formatDelay } from '../lib/format.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';

  const { state, peer }: { state: State; peer: Peer } = $props();
  const { t } = language;
  const own = $derived(state.identity?.cluster ?? '');
  const outward = $derived(
    state.links?.links.find(({ from, to }) => from === own && to === peer.cluster),
  );
  const other = $derived(siteStates(state).find(({ name }) => name === peer.cluster));
  const delays = $derived([
    { key: 'ui.wizard.delay.out', arrow: '→', y: 16, ms: other?.outward.delayMs },
    { key: 'ui.wizard.delay.in', arrow: '←', y: 40, ms: other?.inward.delayMs },
  ] as const);
</script>

{#snippet box(site: string, kind: string, isOwn: boolean)}
  <div class="row box" class:own={isOwn}>
    <KindMark {kind} own={isOwn} />
    <div class="names">
      <b class="truncate" title={site}>{site}</b>
      <span class="small quiet truncate">{registryLabel(kind)}</span>
    </div>
  </div>
{/snippet}

<div class="pair">
  {@render box(own, state.registry?.kind ?? '', true)}
  <svg width="134" height="48">
    <path class="line" d="M0 24H134" />
    {#if !peer.paused}<path d="M0 24l7-3.5v7z" />{/if}
    {#if outward?.state === 'connected'}<path d="M134 24l-7-3.5v7z" />{/if}
    {#each delays as { key, arrow, y, ms } (key)}
      {#if ms !== undefined}
        <text x="67" {y} class="num">
          <title>{t(key)}</title>{arrow}
          {formatDelay(ms, language.locale)}
        </text>
      {/if}
    {/each}
  </svg>
  {@render box(peer.cluster, peer.registryKind, false)}
</div>

<style>
  .pair {
    display: flex;
    align-items: center;
    padding: 14px var(--space-4);
    border-radius: var(--radius-large) var(--radius-large) 0 0;
    border-bottom: 1px solid var(--line);
    background: var(--surface-sunken);
  }
  .box {
    flex: 1;
    height: 54px;
    padding: 0 10px;
    border: 1px solid var(--line-box);
    border-radius: var(--radius-large);
    background: var(--surface);
  }
  .own {
    border-color: var(--accent);
  }
  .names {
    display: grid;
    min-width: 0;
  }
  b {
    font: var(--type-heading);
  }
  path {
    fill: var(--line-strong);
  }
  .line {
    stroke: var(--line-strong);
    stroke-width: 1.25;
  }
  text {
    fill: var(--text);
    font: var(--type-axis);
    font-weight: 500;
    text-anchor: middle;
  }
</style>
