<!-- A cluster: its name, the kind of its registry, one dot a replica. -->
<script lang="ts">
  import type { TopologyCluster } from '../../proto/gen/syncer/control/v1/control.ts';
  import { language } from '../lib/language.svelte.ts';
  import { registryLabel, stateLabel } from '../lib/labels.ts';
  import { clusterBox as box, type Point } from './layout.ts';
  import { fitted } from './fitted.ts';

  interface Props {
    cluster: TopologyCluster;
    place: Point;
    stale: boolean;
  }
  const { cluster, place, stale }: Props = $props();
  const { t } = language;

  /** More would not fit into the box; the hover text has them all. */
  const maxDots = 5;
  const dots = $derived(cluster.replicas.slice(0, maxDots));
  const left = -box.width / 2;
  const kind = $derived(registryLabel(cluster.registryKind ?? ''));
  const words = $derived(
    [
      t('ui.topology.cluster', {
        name: cluster.name,
        kind: kind === '' ? stateLabel('unknown') : kind,
        known: cluster.instances === undefined ? 'no' : 'yes',
        instances: cluster.instances ?? 0,
      }),
      ...cluster.replicas.map(({ node, status, leader }) =>
        t('ui.topology.replica', {
          node,
          status: stateLabel(status),
          leader: leader === true ? 'yes' : 'no',
        }),
      ),
    ].join('\n'),
  );
  /** The name has its line to itself: the replicas stand beside the kind. */
  const short = $derived(fitted(cluster.name, box.width - 24));
</script>

<g
  class="node"
  class:self={cluster.self}
  class:stale
  transform={`translate(${place.x} ${place.y})`}
>
  <title>{words}</title>
  <rect x={left} y={-box.height / 2} width={box.width} height={box.height} rx="6" />
  <text class="name" x={left + 12} y="-14">{short}</text>
  <text class="kind" x={left + 12} y="6">{kind === '' ? t('ui.topology.kind-unknown') : kind}</text>
  <text class="kind" x={left + 12} y="24"
    >{cluster.instances === undefined
      ? t('ui.topology.exports-unknown')
      : t('ui.topology.exports', { count: cluster.instances })}</text
  >
  {#each dots as { node, status, leader }, index (node)}
    {@const x = box.width / 2 - 12 - (dots.length - 1 - index) * 13}
    {@const y = 2}
    {#if leader === true}<circle class="ring" cx={x} cy={y} r="6" />{/if}
    <circle class="dot {status}" cx={x} cy={y} r="3.5" />
  {/each}
</g>

<style>
  rect {
    fill: var(--surface);
    stroke: var(--line-strong);
    stroke-width: 1;
  }
  .self rect {
    stroke: var(--accent);
    stroke-width: 2;
  }
  :global(a:hover) > .node rect {
    fill: var(--surface-hover);
  }
  :global(a:focus-visible) > .node rect {
    stroke: var(--accent);
    stroke-width: 3;
  }
  text {
    fill: var(--text);
    font-size: 13px;
  }
  .name {
    font-weight: 600;
  }
  .kind {
    fill: var(--text-quiet);
    font-size: 11.5px;
  }
  .dot {
    fill: none;
    stroke: var(--state-unknown);
    stroke-width: 1.5;
  }
  .dot.alive {
    fill: var(--state-good);
    stroke: var(--state-good);
  }
  .dot.failed {
    stroke: var(--state-bad);
  }
  .ring {
    fill: none;
    stroke: var(--state-good);
    stroke-width: 1.25;
  }
  .stale .dot,
  .stale .ring {
    fill: none;
    stroke: var(--state-unknown);
    stroke-dasharray: 2 2;
  }
</style>
