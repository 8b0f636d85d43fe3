<!-- The version of a site's syncer, and its compatibility level if it reports one. -->
<script lang="ts">
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    version: string;
    level?: string | undefined;
    isBehind?: boolean | undefined;
    isOnTrial?: boolean | undefined;
  }
  const { version, level = '', isBehind = false, isOnTrial = false }: Props = $props();
  const { t } = language;
</script>

<span class="row tight">
  <span class="truncate">{version || '–'}</span>
  {#if isOnTrial}<span class="tag" data-tone="warn" title={t('health.remedy.upgrade-trial')}>
      {t('ui.fleet.on-trial')}
    </span>{:else if isBehind}<span class="tag" data-tone="warn" title={t('ui.fleet.behind-about')}>
      {t('ui.fleet.behind')}
    </span>{/if}
</span>
{#if level !== ''}<div class="small quiet truncate">
    {t('compatibility.choice', { level })}
  </div>{/if}

<style>
  .truncate {
    max-width: 110px;
  }
</style>
