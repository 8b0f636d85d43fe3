<!-- One direction: its delay as a label, its load as width, its state as a sign on the line. -->
<script lang="ts">
  import type { Link } from '../../proto/gen/syncer/control/v1/control.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import type { Arrow } from './layout.ts';
  import { linkSentence } from './link-labels.ts';
  import { linkStyleOf, widthOf } from './view.ts';

  interface Props {
    link: Link;
    line: Arrow;
    stale: boolean;
  }
  const { link, line, stale }: Props = $props();
  const { t } = language;

  /** How long a state has lasted changes each second: all words are made for the one looked at. */
  let isLookedAt = $state(false);
  const name = $derived(
    t('ui.topology.link-name', {
      from: link.from,
      to: link.to,
      state: stateLabel(stale ? 'unknown' : link.state),
    }),
  );
  const look = $derived(stale ? 'unknown' : linkStyleOf(link));
  const length = $derived(Math.hypot(line.to.x - line.from.x, line.to.y - line.from.y) || 1);
  const along = $derived({
    x: (line.to.x - line.from.x) / length,
    y: (line.to.y - line.from.y) / length,
  });
  const head = $derived.by(() => {
    const size = 5 + widthOf(link);
    const base = { x: line.to.x - along.x * size * 1.4, y: line.to.y - along.y * size * 1.4 };
    const side = { x: -along.y * size * 0.6, y: along.x * size * 0.6 };
    return `${line.to.x},${line.to.y} ${base.x + side.x},${base.y + side.y} ${base.x - side.x},${base.y - side.y}`;
  });
</script>

<a
  class="arrow {look}"
  href={formatRoute({ page: 'link', query: { from: link.from, to: link.to } })}
  aria-label={name}
  onpointerenter={() => (isLookedAt = true)}
  onpointerleave={() => (isLookedAt = false)}
  onfocus={() => (isLookedAt = true)}
  onblur={() => (isLookedAt = false)}
>
  {#if isLookedAt}<title>{linkSentence(link, clock.daemonMs)}</title>{/if}
  <line class="touch" x1={line.from.x} y1={line.from.y} x2={line.to.x} y2={line.to.y} />
  <line
    class="shaft"
    x1={line.from.x}
    y1={line.from.y}
    x2={line.to.x - along.x * 6}
    y2={line.to.y - along.y * 6}
    stroke-width={widthOf(link)}
  />
  <polygon points={head} />
  <g transform={`translate(${line.middle.x} ${line.middle.y})`}>
    {#if look === 'paused'}
      <path class="sign" d="M-3 -7V7M3 -7V7" />
    {:else if look === 'broken'}
      <path class="sign" d="M-5 -5L5 5M5 -5L-5 5" />
    {/if}
  </g>
</a>

<style>
  .arrow {
    --colour: var(--state-good);
    cursor: pointer;
    outline: none;
  }
  .unknown,
  .gone {
    --colour: var(--state-unknown);
  }
  .paused {
    --colour: var(--text-quiet);
  }
  .broken {
    --colour: var(--state-bad);
  }
  .touch {
    stroke: transparent;
    stroke-width: 14;
  }
  .shaft {
    stroke: var(--colour);
  }
  .unknown .shaft,
  .gone .shaft,
  .broken .shaft {
    stroke-dasharray: 6 4;
  }
  polygon {
    fill: var(--colour);
  }
  .sign {
    fill: none;
    stroke: var(--colour);
    stroke-width: 2.5;
  }
  .arrow:hover .shaft,
  .arrow:focus-visible .shaft {
    stroke-width: 4;
  }
</style>
