<!--
  The topology as a graph, with a node for each cluster and an arrow for each direction. Nodes stay
  where they are dragged. TopologyTable.svelte shows the same information as tables.
-->
<script lang="ts">
  import type { Link, Topology } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import ClusterNode from './ClusterNode.svelte';
  import LinkArrow from './LinkArrow.svelte';
  import LinkLabel from './LinkLabel.svelte';
  import OtherLink from './OtherLink.svelte';
  import { arrow, frame, layOut, type Point } from './layout.ts';
  import { pinned } from './pinned.svelte.ts';
  import { Viewport } from './viewport.svelte.ts';

  interface Props {
    topology: Topology;
    /** The figures are old: nothing is drawn as measured. */
    stale: boolean;
  }
  const { topology, stale }: Props = $props();
  const { t } = language;

  /** Clusters in one row take no more of the page than that. */
  const maxFlatHeight = 260;
  const viewport = new Viewport();
  let svg = $state<SVGSVGElement>();
  let drag: { readonly cluster: string | undefined; moved: boolean; at: Point } | undefined;

  /** `topology` is a new object with each update, but unchanged parts keep their identity. */
  const clusters = $derived(topology.clusters);
  const links = $derived(topology.links);
  const own = $derived(clusters.find(({ self }) => self)?.name ?? '');
  /** By name and order alone: figures that change move nothing. */
  const names = $derived(clusters.map(({ name }) => name).join('\n'));
  const settled = $derived(layOut(names === '' ? [] : names.split('\n'), own));
  const places = $derived(
    new Map([...settled].map(([name, place]) => [name, pinned.places.get(name) ?? place])),
  );
  /** With those that were dragged, once they are dropped: the picture must not move under the pointer. */
  const whole = $derived(
    frame([...settled].map(([name, place]) => pinned.kept.get(name) ?? place)),
  );
  const seen = $derived(viewport.of(whole));
  const placed = (some: readonly Link[]) =>
    some.flatMap((link) => {
      const from = places.get(link.from);
      const to = places.get(link.to);
      return from === undefined || to === undefined ? [] : [{ link, line: arrow(from, to) }];
    });
  const arrows = $derived(placed(links));
  const between = $derived(placed(topology.between?.links ?? []));

  function pointAt(event: PointerEvent): Point {
    const matrix = svg?.getScreenCTM()?.inverse();
    if (matrix === undefined) return { x: 0, y: 0 };
    const point = new DOMPoint(event.clientX, event.clientY).matrixTransform(matrix);
    return { x: point.x, y: point.y };
  }

  function grab(event: PointerEvent): void {
    if (event.button !== 0 || !(event.target instanceof Element)) return;
    const cluster = event.target.closest<SVGElement>('[data-cluster]')?.dataset.cluster;
    drag = { cluster, moved: false, at: pointAt(event) };
  }

  function pull(event: PointerEvent): void {
    if (drag === undefined) return;
    const at = pointAt(event);
    if (!drag.moved && Math.hypot(at.x - drag.at.x, at.y - drag.at.y) < 4) return;
    if (!drag.moved) svg?.setPointerCapture(event.pointerId);
    drag.moved = true;
    if (drag.cluster === undefined) viewport.moveBy(drag.at.x - at.x, drag.at.y - at.y);
    else pinned.put(drag.cluster, at);
  }

  function drop(): void {
    if (drag?.moved === true) pinned.keep();
    // The browser fires a click after a drag. `drag` stays set until then, to ignore the click.
    setTimeout(() => (drag = undefined));
  }

  function swallow(event: MouseEvent): void {
    if (drag?.moved !== true) return;
    event.preventDefault();
    event.stopPropagation();
  }

  /** A wheel scrolls the page, unless Ctrl is held or the picture has the focus. */
  function wheel(event: WheelEvent): void {
    if (!event.ctrlKey && !(svg?.contains(document.activeElement) ?? false)) return;
    event.preventDefault();
    viewport.zoomBy(event.deltaY < 0 ? 1.15 : 1 / 1.15);
  }

  function key(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const step = seen.width / 12;
    const acts: Readonly<Record<string, () => void>> = {
      '+': () => viewport.zoomBy(1.25),
      '=': () => viewport.zoomBy(1.25),
      '-': () => viewport.zoomBy(0.8),
      '0': () => viewport.fit(),
      ArrowLeft: () => viewport.moveBy(-step, 0),
      ArrowRight: () => viewport.moveBy(step, 0),
      ArrowUp: () => viewport.moveBy(0, -step),
      ArrowDown: () => viewport.moveBy(0, step),
    };
    const act = acts[event.key];
    if (act === undefined) return;
    event.preventDefault();
    act();
  }
</script>

<div class="picture" class:flat={whole.height < maxFlatHeight}>
  <!-- Keys and pointer only move the picture; everything to be used in it is a link. -->
  <!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
  <svg
    bind:this={svg}
    role="group"
    aria-label={t('ui.topology.label')}
    viewBox={`${seen.x} ${seen.y} ${seen.width} ${seen.height}`}
    preserveAspectRatio="xMidYMid meet"
    onpointerdown={grab}
    onpointermove={pull}
    onpointerup={drop}
    onpointercancel={drop}
    onclickcapture={swallow}
    onwheel={wheel}
    onkeydown={key}
  >
    {#each between as { link, line } (`${link.from}>${link.to}`)}
      <OtherLink {link} {line} {stale} />
    {/each}
    {#each arrows as { link, line } (`${link.from}>${link.to}`)}
      <LinkArrow {link} {line} {stale} />
    {/each}
    {#each clusters as cluster (cluster.name)}
      {@const place = places.get(cluster.name)}
      {#if place !== undefined}
        <a
          href={formatRoute({ page: 'clusters', query: { cluster: cluster.name } })}
          data-cluster={cluster.name}
          draggable="false"
          ondragstart={(event) => event.preventDefault()}
        >
          <ClusterNode {cluster} {place} {stale} />
        </a>
      {/if}
    {/each}
    {#if !stale}
      {#each arrows as { link, line } (`${link.from}>${link.to}`)}
        {#if link.lag !== undefined}<LinkLabel {link} {line} nowMs={clock.daemonMs} />{/if}
      {/each}
    {/if}
  </svg>
  <div class="tools">
    <Button
      kind="quiet"
      label={t('ui.topology.closer')}
      repeats
      onclick={() => viewport.zoomBy(1.25)}><span aria-hidden="true">+</span></Button
    >
    <Button
      kind="quiet"
      label={t('ui.topology.farther')}
      repeats
      onclick={() => viewport.zoomBy(0.8)}><span aria-hidden="true">−</span></Button
    >
    <Button
      kind="quiet"
      label={t('ui.topology.fit')}
      onclick={() => {
        viewport.fit();
        pinned.forget();
      }}><span aria-hidden="true">⤢</span></Button
    >
    {#if router.route.page === 'overview'}
      <span class="spoken">{t('ui.topology.keys')}</span>
    {/if}
  </div>
</div>

<style>
  .picture {
    position: relative;
    height: clamp(220px, 44vh, 520px);
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
    background: var(--surface-raised);
  }
  .flat {
    height: clamp(160px, 26vh, 240px);
  }
  svg {
    display: block;
    width: 100%;
    height: 100%;
    touch-action: none;
    user-select: none;
  }
  a {
    cursor: pointer;
    outline: none;
  }
  .tools {
    position: absolute;
    inset-block-end: var(--space-1);
    inset-inline-end: var(--space-1);
    gap: 0;
  }
</style>
