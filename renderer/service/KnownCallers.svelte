<!-- Names who calls a service that has nothing up. Says nothing unless the registry here knows a caller. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';

  const { id }: { id: string } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const maxNamed = 3;
  const use = new Resource(() => daemon.serviceUse({ id }));
  onMount(() => void use.refresh());
  const names = $derived(use.value?.callers?.names ?? []);
</script>

{#if names.length > 0}
  {t('ui.service.callers.named', {
    names: names.slice(0, maxNamed).join(t('ui.app.list-separator')),
    more: Math.max(0, names.length - maxNamed),
  })}
{/if}
