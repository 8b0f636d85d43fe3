<!-- Starts the sample sites. The desktop program replaces this window as soon as they answer. -->
<script lang="ts">
  import Play from '@lucide/svelte/icons/play';
  import type { ComponentProps } from 'svelte';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';

  const look: Pick<ComponentProps<typeof Button>, 'kind' | 'size'> = $props();
  const { t } = language;
  const { desktop } = getHost();
  let isStarting = $state(false);

  async function start(): Promise<void> {
    isStarting = true;
    await desktop?.startSamples({}).catch((error: unknown) => noteFailure(error, t));
    isStarting = false;
  }
</script>

{#if desktop !== undefined}
  <Button {...look} icon={Play} disabled={isStarting} onclick={() => void start()}>
    {t(isStarting ? 'ui.samples.starting' : 'ui.samples.try')}
  </Button>
{/if}
