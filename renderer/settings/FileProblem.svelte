<!-- Reports an unreadable configuration file, and offers to set it aside and create a new one. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';

  const { onended }: { onended: () => void } = $props();
  const { t } = language;
  const { desktop } = getHost();

  async function setAside(): Promise<void> {
    if (desktop === undefined) return;
    const done = await carryOut(desktop.setConfigAside({}), t, ({ path }) =>
      t('ui.settings.set-aside', { path }),
    );
    if (done) onended();
  }
</script>

{#if desktop !== undefined}
  <p class="quiet">
    <Button onclick={() => void setAside()}>{t('ui.settings.begin-anew')}</Button>
    {t('ui.settings.begin-anew-about')}
  </p>
{/if}
