<!-- The present state of a service: its sites, addresses, rules and callers. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import { getHost } from '../lib/context.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import Addresses from './Addresses.svelte';
  import Callers from './Callers.svelte';
  import Decisions from './Decisions.svelte';
  import Sites from './Sites.svelte';

  const { row }: { row: MatrixRow } = $props();
  const { daemon } = getHost();
  /** An answer asks the registry and the other sites, so it is not renewed with each instance. */
  const refreshMs = 30_000;

  const use = new Resource(() => daemon.serviceUse({ id: row.id }));
  const occasion = $derived(
    [
      Math.floor(clock.daemonMs / refreshMs),
      ...Object.values(row.cells).map(({ kind }) => kind),
    ].join(),
  );
  $effect(() => {
    dependOn(occasion);
    untrack(() => void use.refresh());
  });
  const known = $derived(use.error === undefined ? use.value : undefined);
</script>

<Sites {row} names={known?.names ?? []} />
<div class="two">
  <Addresses id={row.id} former={row.former?.homes ?? []} />
  <div class="beside">
    {#if row.rules !== undefined && row.rules.decisions.length > 0}
      <Decisions decisions={row.rules.decisions} />
    {/if}
    <Callers use={known} error={use.error} onretry={() => void use.refresh()} />
  </div>
</div>

<style>
  .two,
  .beside {
    display: grid;
    gap: var(--space-4);
  }
  .beside {
    grid-template-rows: auto;
    grid-auto-rows: 1fr;
  }
  @media (width > 1100px) {
    .two {
      grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
    }
  }
</style>
