<!-- Leads to the page that finds out more about a failure, or ends it. -->
<script lang="ts">
  import type { Failure } from '../../proto/status/fleet-failures.ts';
  import { firstStep, routeAt } from '../../proto/status/fleet-incidents.ts';
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { fleet } from './fleet.svelte.ts';

  const { failure }: { failure: Failure } = $props();
  const { at, action } = $derived(firstStep(failure, fleet.sites));
</script>

<Button size="low" href="#/{routeAt(at, action)}">
  {language.t(`health.action.${action.do === 'diagnose' ? 'diagnose' : 'site'}`, { short: true })}
  {#if failure.site !== ''}<span class="spoken">: {failure.site}</span>{/if}
</Button>
