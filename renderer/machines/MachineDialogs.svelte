<!-- Loads the dialog that removes or replaces a machine, when it is opened. -->
<script lang="ts">
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { loadPart } from '../lib/load-part.ts';
  import { machineDialogs } from './dialogs.svelte.ts';

  const dialogs = {
    remove: () => import('./RemoveMachine.svelte'),
    replace: () => import('./ReplaceMachine.svelte'),
  };
  const onclose = (): void => (machineDialogs.open = undefined);
</script>

{#each machineDialogs.open ? [machineDialogs.open] : [] as open (open)}
  {#await loadPart(dialogs[open.verb]()) then { default: Dialog }}
    <Dialog first={open.site ?? ''} {onclose} />
  {:catch error}
    <p role="alert">{describeFailure(error, language.t).text}</p>
  {/await}
{/each}
