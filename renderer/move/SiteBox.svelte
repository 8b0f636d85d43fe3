<!-- The old or the new site of a move. A broken outline means that its figure is only the last known one. -->
<script lang="ts">
  import type { MoveSide } from '../../proto/gen/syncer/control/v1/move.ts';
  import KindMark from '../components/KindMark.svelte';
  import Name from '../components/Name.svelte';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';

  interface Props {
    side: MoveSide;
    role: 'old' | 'new';
    /** What the report calls it: the kind of its registry, or its name. */
    title: string;
  }
  const { side, role, title }: Props = $props();
  const { t } = language;
  const { name, kind, own } = $derived(side.site ?? { name: '', kind: '', own: false });
  const isCurrent = $derived(side.state === 'current');
</script>

<a
  class="row"
  class:unknown={!isCurrent}
  title={`${name} ${registryLabel(kind)}`.trim()}
  href={formatRoute(own ? { page: 'overview', query: {} } : { page: 'site', query: { name } })}
>
  <KindMark {kind} {own} />
  <span class="words">
    <span class="row tight names">
      {#if title === name}
        <b class="whole"><Name text={name} /></b>
      {:else}
        <b>{title}</b><span class="small quiet truncate">{name}</span>
      {/if}
    </span>
    <span class="small quiet truncate">
      {t(`ui.move.side.${role}`, { count: side.instances, current: String(isCurrent) })}
    </span>
  </span>
</a>

<style>
  a {
    flex: 1 1 206px;
    gap: 10px;
    height: 60px;
    padding: 0 var(--space-3);
    border: 1px solid var(--line-box);
    border-radius: var(--radius-large);
    background: var(--surface-raised);
    box-shadow: var(--shadow-box);
    color: var(--text);
    text-decoration: none;
  }
  a:hover {
    box-shadow: 0 0 0 3px var(--accent-line);
  }
  .unknown {
    border: 1px dashed var(--line-strong);
    box-shadow: none;
  }
  .words {
    display: grid;
    flex: 1;
    grid-template-columns: minmax(0, 1fr);
  }
  .names {
    align-items: baseline;
  }
  b {
    font: var(--type-heading);
  }
  .whole {
    flex: 1;
    overflow: hidden;
    white-space: nowrap;
  }
</style>
