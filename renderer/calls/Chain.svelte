<!-- The way of one call. The steps after the one that fails were not tried. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import type { CallChain } from '../../proto/gen/syncer/control/v1/calls.ts';
  import StateBadge from '../components/StateBadge.svelte';
  import { language } from '../lib/language.svelte.ts';

  const { chain }: { chain: CallChain } = $props();
  const { t } = language;
  const { steps, failedStep = Infinity } = $derived(chain);
</script>

<ol class="tools" aria-label={t('ui.calls.path')}>
  {#each steps as step, index (index)}
    {@const tone = index < failedStep ? 'good' : index === failedStep ? 'bad' : 'unknown'}
    <li class="row">
      {#if index > 0}<ArrowRight size={14} />{/if}
      <StateBadge calm {tone} word={step} />
      <span class="spoken">{t('ui.calls.step', { tone })}</span>
    </li>
  {/each}
</ol>

<style>
  ol {
    padding: 0;
  }
</style>
