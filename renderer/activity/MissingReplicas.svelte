<!-- Says so if a list lacks what some replicas have recorded. -->
<script lang="ts">
  import Notice from '../components/Notice.svelte';
  import { language } from '../lib/language.svelte.ts';

  const { nodes = [] }: { nodes: readonly string[] | undefined } = $props();
  const { t } = language;
</script>

{#if nodes.length > 0}
  <Notice
    tone="unknown"
    word={t('ui.state.unknown')}
    text={t('change.missing', { nodes: nodes.join(t('ui.app.list-separator')) })}
  />
{/if}
