<!-- A change of rules or settings: its difference, its plan at that time, and the way back. -->
<script lang="ts">
  import type { RecordedChange } from '../../proto/gen/syncer/control/v1/changes.ts';
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';
  import PlanEffects from '../rules/PlanEffects.svelte';
  import UndoDialog from './UndoDialog.svelte';
  import ValueChanges from './ValueChanges.svelte';

  const { change, node }: { change: RecordedChange; node: string | undefined } = $props();
  const { t } = language;
  const { values, valueCount, effects, source } = $derived(change);
  let isUndoing = $state(false);
</script>

<div class="change">
  <ValueChanges {values} />
  {#if valueCount > values.length}
    <p class="quiet">{t('ui.rules.plan.more', { count: valueCount - values.length })}</p>
  {/if}
  {#if effects !== undefined && effects.changes.length > 0}
    <h2 class="spoken">{t('ui.rules.plan.title')}</h2>
    <!-- The sentence of the entry says what was unknown then. -->
    <PlanEffects effects={{ ...effects, unknownSites: [] }} />
  {/if}
  {#if source !== 'syncer'}
    <div>
      <Button does="validateConfig" onclick={() => (isUndoing = true)}>
        {t('ui.change.undo')}
      </Button>
    </div>
  {/if}
</div>
{#if isUndoing}<UndoDialog {change} {node} onclose={() => (isUndoing = false)} />{/if}

<style>
  .change {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
    max-width: 640px;
  }
</style>
