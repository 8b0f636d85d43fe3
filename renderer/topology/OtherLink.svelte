<!-- A link between two other sites, as reported by the receiving one. Only stands out if it is broken. -->
<script lang="ts">
  import type { Link } from '../../proto/gen/syncer/control/v1/control.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import type { Arrow } from './layout.ts';
  import { linkStyleOf } from './view.ts';

  interface Props {
    link: Link;
    line: Arrow;
    stale: boolean;
  }
  const { link, line, stale }: Props = $props();
  const { t } = language;

  const look = $derived(stale ? 'unknown' : linkStyleOf(link));
  /** In a bow, past a site that stands between them; the other direction takes the other side. */
  const path = $derived.by(() => {
    const { from, to, middle } = line;
    const [dx, dy] = [to.x - from.x, to.y - from.y];
    const length = Math.hypot(dx, dy) || 1;
    const bow = Math.max(96, length / 6);
    const over = `${middle.x - (dy / length) * bow} ${middle.y + (dx / length) * bow}`;
    return `M${from.x} ${from.y}Q${over} ${to.x} ${to.y}`;
  });
  const name = $derived(
    t('ui.topology.link-name', {
      from: link.from,
      to: link.to,
      state: stateLabel(stale ? 'unknown' : link.state),
    }),
  );
</script>

<g class={look} role="img" aria-label={name}>
  <title>{name}</title>
  <path d={path} />
</g>

<style>
  path {
    fill: none;
    stroke: var(--line-strong);
    stroke-width: 1.25;
  }
  .broken path {
    stroke: var(--state-bad);
    stroke-dasharray: 6 4;
    stroke-width: 2;
  }
</style>
