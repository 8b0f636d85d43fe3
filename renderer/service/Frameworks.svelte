<!-- What keeps the frameworks at this site from using the copies of a service. Only failing calls are a warning. -->
<script lang="ts">
  import type { FrameworkFinding, Text } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderText } from '../../proto/status/health.ts';
  import Card from '../components/Card.svelte';
  import Notice from '../components/Notice.svelte';
  import { language } from '../lib/language.svelte.ts';

  const { findings }: { findings: readonly FrameworkFinding[] } = $props();
  const { t } = language;
  const say = (text: Text | undefined): string =>
    text === undefined ? '' : renderText(text, t, 0);
  const failures = $derived(findings.filter(({ blocking }) => blocking));
  const limits = $derived(findings.filter(({ blocking }) => !blocking));
</script>

{#each failures as { text, remedy }, index (index)}
  <Notice tone="warn" word={t('ui.service.finding')} text={say(text)} remedy={say(remedy)} />
{/each}
{#if limits.length > 0}
  <Card title={t('ui.service.frameworks')} padded divided>
    {#each limits as { text, remedy }, index (index)}
      <div class="limit">
        <p>{say(text)}</p>
        <p class="second">{say(remedy)}</p>
      </div>
    {/each}
  </Card>
{/if}

<style>
  .limit {
    overflow-wrap: anywhere;
  }
</style>
