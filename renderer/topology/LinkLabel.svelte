<!-- The delay of one direction, or how long its state has lasted; above boxes, so that none hides it. -->
<script lang="ts">
  import type { Link } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { Arrow } from './layout.ts';
  import { linkLabel } from './link-labels.ts';

  interface Props {
    link: Link;
    line: Arrow;
    nowMs: number;
  }
  const { link, line, nowMs }: Props = $props();

  const length = $derived(Math.hypot(line.to.x - line.from.x, line.to.y - line.from.y) || 1);
  const along = $derived({
    x: (line.to.x - line.from.x) / length,
    y: (line.to.y - line.from.y) / length,
  });
  /** Beside the line, on the side that is away from the other direction. */
  const at = $derived({
    x: line.middle.x - along.y * 14,
    y: line.middle.y + along.x * 14 + 4,
  });
  const anchor = $derived(Math.abs(along.y) < 0.35 ? 'middle' : along.y > 0 ? 'end' : 'start');
</script>

<text x={at.x} y={at.y} text-anchor={anchor} aria-hidden="true">{linkLabel(link, nowMs)}</text>

<style>
  text {
    fill: var(--text);
    font-size: 12px;
    paint-order: stroke;
    pointer-events: none;
    stroke: var(--surface-raised);
    stroke-width: 4px;
  }
</style>
