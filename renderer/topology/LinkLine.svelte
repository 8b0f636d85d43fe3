<!-- One line of the topology, inside an SVG. -->
<script lang="ts">
  import Sign from '../components/Sign.svelte';
  import { headOf, pathOf, signPlaceOf, type Line } from './geometry.ts';
  import type { LineLook } from './line-look.ts';

  const { line, look }: { line: Line; look: LineLook } = $props();
  const { tone, arrivesHere, arrivesThere } = $derived(look);
  const place = $derived(signPlaceOf(line));
</script>

<g data-tone={tone}>
  <path
    class="line"
    class:dashed={!arrivesHere && !arrivesThere}
    d={pathOf(line, arrivesHere, arrivesThere)}
  />
  <!-- Sites below a relay share the beginning of their lines, so it has no head of any one of them. -->
  {#if arrivesHere && line.curve !== undefined}<path d={headOf(line.start, line.end)} />{/if}
  {#if arrivesThere}<path d={headOf(line.end, line.start)} />{/if}
  {#if tone !== undefined && tone !== 'unknown' && place !== undefined}
    <circle cx={place.x} cy={place.y} r="10.5" />
    <Sign {tone} size={12} x={place.x - 6} y={place.y - 6} />
  {/if}
</g>

<style>
  g {
    color: var(--line-strong);
    fill: currentcolor;
  }
  g[data-tone]:not([data-tone='unknown']) {
    color: var(--tone-sign);
  }
  .line {
    fill: none;
    stroke: currentcolor;
    stroke-width: 1.5;
  }
  .dashed {
    stroke-dasharray: 4 4;
  }
  circle {
    fill: var(--surface-sunken);
    stroke: currentcolor;
  }
</style>
