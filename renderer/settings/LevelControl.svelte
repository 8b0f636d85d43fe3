<!-- The compatibility level of the site, with a button for the plan of each other level. -->
<script lang="ts">
  import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';
  import LevelDialog from './LevelDialog.svelte';

  interface Props {
    entry: ConfigEntry;
    id: string;
    'aria-describedby': string;
  }
  const { entry, ...attributes }: Props = $props();
  const { t } = language;
  let target = $state<string>();

  const level = $derived(String(JSON.parse(entry.valueJson)));
  const levels = $derived(entry.field?.choices ?? []);
</script>

<div class="levels">
  <output class="medium" {...attributes}>{level}</output>
  {#each levels as other, index (other)}
    {#if other !== level}
      {@const direction = index < levels.indexOf(level) ? 'lower' : 'raise'}
      <Button onclick={() => (target = other)}>
        {t('compatibility.open', { direction, target: other })}
      </Button>
    {/if}
  {/each}
</div>
{#if target !== undefined}
  <LevelDialog
    {target}
    lockedBy={entry.locked ? entry.source : ''}
    onclose={() => (target = undefined)}
  />
{/if}

<style>
  .levels {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: end;
    gap: var(--space-2);
  }
  output {
    margin-right: auto;
  }
</style>
