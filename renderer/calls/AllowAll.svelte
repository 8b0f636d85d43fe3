<!-- Widens a consent to all that the site exports within a range. -->
<script lang="ts">
  import Switch from '../components/Switch.svelte';
  import { language } from '../lib/language.svelte.ts';

  /** `undefined` while it is off. */
  let { range = $bindable() }: { range: string | undefined } = $props();
  const { t } = language;
</script>

<label class="row medium">
  <Switch
    checked={range !== undefined}
    onchange={(isOn: boolean) => (range = isOn ? '' : undefined)}
  />
  {t('ui.calls.all')}
</label>
{#if range !== undefined}
  <input
    bind:value={range}
    aria-label={t('ui.calls.range')}
    placeholder="192.168.1.0/24:8000-8999"
    autocomplete="off"
    spellcheck="false"
  />
  <p class="quiet">{t('cli.calls.all')}</p>
{/if}
