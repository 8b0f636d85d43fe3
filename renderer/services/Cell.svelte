<!-- What one site has of one service. -->
<script lang="ts">
  import type { MatrixCell } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { cellText, homeTone } from './cells.ts';
  import CellSign from './CellSign.svelte';

  const { cell }: { cell: MatrixCell } = $props();
  /** Without the daemon, a home is only what was last known. */
  const kind = $derived(
    cell.kind === 'home' && daemonState.connection.state === 'lost' ? 'kept' : cell.kind,
  );
  const tone = $derived(homeTone(cell));
</script>

<span class="cell small num" data-kind={kind} data-tone={kind === 'home' ? tone : undefined}>
  <CellSign {kind} {tone} />
  <span class="truncate">{cellText(cell, language.t)}</span>
  {#if cell.hasFallback === true && kind !== 'left-out'}
    {@const word = language.t('ui.services.source.left-out-fallback')}
    <span class="row" title={word}>
      <CellSign kind="left-out" /><span class="spoken">{word}</span>
    </span>
  {/if}
</span>

<style>
  .cell {
    display: flex;
    flex: 1;
    align-items: center;
    gap: 5px;
    min-width: 0;
    height: 24px;
    padding: 0 0 0 6px;
    border: 1px solid transparent;
    border-radius: var(--radius-small);
    color: var(--text-quiet);
    font-variant-numeric: tabular-nums;
  }
  [data-kind='home'] {
    border-color: var(--tone-line);
    background: var(--tone-soft);
    color: var(--tone);
    font-weight: 500;
  }
  [data-tone='good'] {
    border-color: transparent;
    background: var(--surface-tint);
    color: var(--text);
  }
  [data-kind='kept'] {
    border: 1px dashed var(--line-strong);
    color: var(--text-second);
    font-weight: 500;
  }
</style>
