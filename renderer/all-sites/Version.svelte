<!-- The version of a site's syncer. -->
<script lang="ts">
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    version: string;
    isBehind?: boolean | undefined;
    isOnTrial?: boolean | undefined;
  }
  const { version, isBehind = false, isOnTrial = false }: Props = $props();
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

<style>
  .truncate {
    max-width: 110px;
  }
</style>
