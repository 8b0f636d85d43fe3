<!-- Takes a machine out of the pool, with one plan for all sites. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { removeMachine } from '../../proto/actions/remove-machine.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { wholeFleet } from '../actions/sites.ts';
  import MachineChoice from './MachineChoice.svelte';

  const { first, onclose }: { first: string; onclose: () => void } = $props();
  let site = $state(untrack(() => first));
</script>

<ActionDialog
  action={removeMachine(site, wholeFleet)}
  isIncomplete={site === ''}
  ofSeveralSites
  showsResult
  {onclose}
>
  <MachineChoice verb="remove" bind:site />
</ActionDialog>
