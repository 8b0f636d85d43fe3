<!-- The chain of decisions that put something here or kept it away, each with its time and rule. -->
<script lang="ts">
  import type { ExplainStep } from '../../proto/gen/syncer/control/v1/control.ts';
  import Time from '../components/Time.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { reasonText, stepLabel } from '../lib/labels.ts';

  const { steps }: { steps: readonly ExplainStep[] } = $props();
  const { t } = language;
</script>

{#if steps.length === 0}
  <p class="quiet">{t('ui.explain.nothing')}</p>
{:else}
  <ol>
    {#each steps as { timeMs, code, text }, index (index)}
      <li>
        <b>{stepLabel(code)}</b>
        {#if timeMs !== undefined}<span class="quiet"><Time {timeMs} /></span>{/if}
        <p>{reasonText(text)}</p>
      </li>
    {/each}
  </ol>
{/if}

<style>
  ol {
    display: flex;
    flex-direction: column;
    padding: 0;
    list-style: none;
  }
  li {
    position: relative;
    padding: 0 0 var(--space-3) 20px;
  }
  li::before {
    position: absolute;
    inset-block-start: 5px;
    inset-inline-start: 2px;
    width: 9px;
    height: 9px;
    border: 2px solid var(--accent);
    border-radius: 50%;
    background: var(--surface-raised);
    content: '';
  }
  li:not(:last-child)::after {
    position: absolute;
    inset-block: 18px -2px;
    inset-inline-start: 7px;
    width: 1px;
    background: var(--line-strong);
    content: '';
  }
  li:last-child {
    padding-bottom: 0;
  }
  p {
    overflow-wrap: anywhere;
  }
</style>
