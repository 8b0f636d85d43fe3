<!-- The results of the search, the best first. -->
<script lang="ts">
  import { Command } from 'bits-ui';
  import { language } from '../lib/language.svelte.ts';
  import { idOf, type Result } from './ranking.ts';

  interface Props {
    results: readonly Result[];
    onchoose: (result: Result) => void;
  }
  const { results, onchoose }: Props = $props();
  const { t } = language;
</script>

{#each results as result (idOf(result))}
  {@const { kind, label, hint } = result}
  <Command.Item class="option" value={idOf(result)} onSelect={() => onchoose(result)}>
    <span><span class="label">{label}</span> <span class="small second">{hint}</span></span>
    {#if kind !== 'question'}<span class="tag end">{t(`ui.why.kind.${kind}`)}</span>{/if}
  </Command.Item>
{/each}

<style>
  .label {
    margin-inline-end: var(--space-1);
  }
</style>
