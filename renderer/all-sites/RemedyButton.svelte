<!-- Leads to the page of a site at which its condition is mended; without one, to its overview. -->
<script lang="ts">
  import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';
  import { routeOfAction } from '../../proto/status/actions.ts';
  import { remedyOf, routeAt } from '../../proto/status/fleet-incidents.ts';
  import type { FleetSite } from '../../proto/status/fleet.ts';
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';

  const { site, condition }: { site: FleetSite; condition: Condition | undefined } = $props();
  const { t } = language;
  const action = $derived(condition && remedyOf(condition));
  const label = $derived.by(() => {
    if (action?.query?.key === 'registry.addresses') return t('ui.fleet.change-address');
    // A link must not look as if it sent the request itself.
    const verb = action === undefined || routeOfAction(action) === 'overview' ? 'site' : action.do;
    return t(`health.action.${verb}`, { short: true });
  });
</script>

<Button size="low" href="#/{routeAt(site, action)}">
  {label}<span class="spoken">: {site.name}</span>
</Button>
