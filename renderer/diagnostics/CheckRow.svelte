<!-- The result of a self-check, its remedy, and a button to repeat it. -->
<script lang="ts">
  import type { DiagnosticResult } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { checkTitle } from '../../proto/checks.ts';
  import { formatDuration, renderText } from '../../proto/health.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';

  interface Props {
    result: DiagnosticResult;
    running: boolean;
    onrun: () => void;
  }
  const { result, running, onrun }: Props = $props();
  const { t } = language;
  /** The duration is only shown for slower checks. */
  const slowMs = 1_000;
  const title = $derived(checkTitle(result.id, t));
</script>

<li>
  <span class="badge"
    ><StateBadge tone={toneOf(result.status)} word={stateLabel(result.status)} calm /></span
  >
  <div>
    <h2>{title}</h2>
    {#if result.text !== undefined}<p>{renderText(result.text, t, clock.daemonMs)}</p>{/if}
    {#if result.remedy !== undefined}
      <p class="remedy">→ {renderText(result.remedy, t, clock.daemonMs)}</p>
    {/if}
  </div>
  <span class="quiet">{result.durationMs < slowMs ? '' : formatDuration(result.durationMs, t)}</span
  >
  <Button
    kind="quiet"
    disabled={running}
    label={t('ui.diagnostics.again', { check: title })}
    onclick={onrun}><span aria-hidden="true">↻</span></Button
  >
</li>

<style>
  li {
    display: grid;
    grid-template-columns: 104px minmax(0, 1fr) max-content max-content;
    align-items: start;
    gap: var(--space-1) var(--space-3);
    padding: var(--space-2) 0;
    border-bottom: 1px solid var(--line);
  }
  h2 {
    font-size: var(--size-body);
  }
  p {
    overflow-wrap: anywhere;
  }
  .remedy {
    font-weight: 500;
  }
  @media (width <= 520px) {
    li {
      grid-template-columns: minmax(0, 1fr) max-content max-content;
    }
    div {
      grid-column: 1 / -1;
      grid-row: 2;
    }
  }
</style>
