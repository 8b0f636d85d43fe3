<!-- Leads to the page at which a failure, or the condition of a site, is looked into or mended. -->
<script lang="ts">
  import { firstStep, routeAt, routeOfAction } from '../../proto/status/actions.ts';
  import type { OpenIncident } from '../../proto/status/incidents.ts';
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { fleet } from '../lib/status.svelte.ts';
  import { shownSite } from '../manage/names.ts';

  const { incident }: { incident: Partial<OpenIncident> } = $props();
  const { t } = language;
  const { at, action } = $derived(firstStep(incident, fleet.all, shownSite()));
  const label = $derived.by(() => {
    if (action?.query?.key === 'registry.addresses') return t('ui.fleet.change-address');
    // A link must not look as if it sent the request itself.
    const verb = action === undefined || routeOfAction(action) === 'overview' ? 'site' : action.do;
    const text = t(`health.action.${verb}`, { short: true });
    const isElsewhere = incident.failure && verb === 'diagnose' && at && at.name !== shownSite();
    return isElsewhere ? t('ui.fleet.do-at', { label: text, site: at.name }) : text;
  });
</script>

<Button size="low" href="#/{routeAt(at, action)}">
  {label}<span class="spoken">: {incident.failure?.site ?? at?.name}</span>
</Button>
