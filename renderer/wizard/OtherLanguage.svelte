<script lang="ts">
  import Globe from '@lucide/svelte/icons/globe';
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { preferences } from '../lib/preferences.svelte.ts';

  const { t } = language;
  const other = $derived(language.locale === 'en' ? 'zh-CN' : 'en');
</script>

{#if preferences.locked.language === undefined}
  <Button kind="quiet" size="low" icon={Globe} onclick={() => preferences.setLanguage(other)}>
    <span lang={other}>{t(`ui.language.${other}`)}</span>
  </Button>
{/if}
