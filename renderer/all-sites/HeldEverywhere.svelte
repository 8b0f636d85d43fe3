<!-- On Removals: offers one decision if the same removals wait at other sites that this machine manages. -->
<script lang="ts">
  import Menu from '../components/Menu.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { fleet } from '../lib/status.svelte.ts';
  import { heldOffers, holds, type Propose } from './offers.ts';

  const { origin, propose }: { origin: string; propose: Propose } = $props();
  const holding = $derived(
    fleet.sites.filter((site) => site.managed?.connected === true && holds(site, origin)),
  );
</script>

{#if holding.some(({ name }) => name !== daemonState.state?.identity?.cluster)}
  <Menu
    size="low"
    label={language.t('ui.many.decide-at', { count: holding.length })}
    items={heldOffers(origin, propose)}
  />
{/if}
