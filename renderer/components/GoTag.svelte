<!-- Marks a site that runs the Go syncer, which explains its unknown figures. -->
<script lang="ts">
  import { goSites } from '../lib/go-sites.ts';
  import { language } from '../lib/language.svelte.ts';

  const { site }: { site: string } = $props();
</script>

{#if goSites().includes(site)}<span class="tag">{language.t('ui.site.go')}</span>{/if}
