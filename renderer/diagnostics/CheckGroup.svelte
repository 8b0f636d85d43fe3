<!-- A card of results. A pool may have hundreds of sites, so a long list begins with its first rows. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import { isPeerCheck } from '../../proto/status/checks.ts';
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import CheckRow from './CheckRow.svelte';
  import type { ResultGroup } from './results.ts';

  interface Props {
    group: ResultGroup;
    isRunning: (id: string) => boolean;
    onrun: (id: string) => void;
  }
  const { group, isRunning, onrun }: Props = $props();
  const { t } = language;
  const firstSites = 12;
  let isWhole = $state(false);
  const left = $derived(
    isWhole ? [] : group.results.filter(({ id }) => isPeerCheck(id)).slice(firstSites),
  );
</script>

<Card
  title={t(`ui.diagnostics.group.${group.name}`)}
  hint={formatCount(group.results.length, language.locale)}
>
  <ul>
    {#each group.results.filter((result) => !left.includes(result)) as result (result.id)}
      <CheckRow {result} running={isRunning(result.id)} onrun={() => onrun(result.id)} />
    {/each}
  </ul>
  {#if left.length > 0}
    <div>
      <Button kind="quiet" onclick={() => (isWhole = true)}>
        {t('ui.diagnostics.more', { count: left.length })}
      </Button>
    </div>
  {/if}
</Card>

<style>
  ul {
    padding: 0;
    list-style: none;
  }
  div {
    padding: var(--space-1) var(--space-2);
    border-top: 1px solid var(--line);
  }
</style>
