<!-- The sign of a site's verdict. Only the site with the cause has a colour, so that it stands out from those that repeat it. -->
<script lang="ts">
  import type { FleetSite } from '../../proto/status/fleet.ts';
  import Sign from '../components/Sign.svelte';

  const { site }: { site: FleetSite } = $props();
</script>

<span class:affected={site.standing === 'affected'}><Sign tone={site.tone} size={14} /></span>

<style>
  span {
    display: flex;
  }
  .affected {
    filter: grayscale(1);
    opacity: 0.7;
  }
</style>
