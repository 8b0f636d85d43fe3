<!-- On Removals: offers one decision if the same removals wait at other sites that this machine manages. -->
<script lang="ts">
  import { fleetSites, type FleetSite } from '../../proto/status/fleet.ts';
  import Menu from '../components/Menu.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { daemonAt } from '../lib/host.ts';
  import { language } from '../lib/language.svelte.ts';
  import { target } from '../lib/target.ts';
  import { fleet } from './fleet.svelte.ts';
  import { heldOffers, holds, type Propose } from './offers.ts';

  const { origin, propose }: { origin: string; propose: Propose } = $props();
  let own = $state.raw<readonly FleetSite[]>([]);
  $effect(() => {
    if (target === undefined) return undefined;
    const stop = daemonAt(undefined).watchState(
      { minIntervalMs: 0 },
      (state) => {
        own = fleetSites([], state).filter((site) => holds(site, origin));
        stop();
      },
      () => undefined,
    );
    return stop;
  });
  const holding = $derived(
    [...own, ...fleet.sites].filter(
      (site) => site.managed?.connected === true && holds(site, origin),
    ),
  );
</script>

{#if holding.some(({ name }) => name !== daemonState.state?.identity?.cluster)}
  <Menu
    size="low"
    label={language.t('ui.many.decide-at', { count: holding.length })}
    items={heldOffers(origin, propose, own)}
  />
{/if}
