<!-- What the sites report now, with one row for one cause. A click on the text shows the remedy, or each site. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
  import { groupFailures } from '../../proto/status/fleet-failures.ts';
  import { fleetIncidents, type Reported } from '../../proto/status/fleet-incidents.ts';
  import type { FleetSite } from '../../proto/status/fleet.ts';
  import { renderText, timeOfDay } from '../../proto/status/health.ts';
  import { withCommandsAt } from '../../proto/text/commands-at.ts';
  import Button from '../components/Button.svelte';
  import Menu from '../components/Menu.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import IncidentList from '../overview/IncidentList.svelte';
  import { lookOf, rank } from '../overview/open-incidents.ts';
  import SiteName from '../topology/SiteName.svelte';
  import FailureRows from './FailureRows.svelte';
  import { offersFor, type Propose } from './offers.ts';
  import RemedyButton from './RemedyButton.svelte';

  const { sites, propose }: { sites: readonly FleetSite[]; propose: Propose } = $props();
  const { t } = language;
  const atFirst = 5;
  const incidents = $derived(
    [...fleetIncidents(sites)].sort(([, [a]], [, [b]]) => rank(a.condition) - rank(b.condition)),
  );
  /** A site that reports the failure of its registry has a condition for it, which says more. */
  const failures = $derived(
    groupFailures(
      sites.map(({ failures: own, managed }) => ({
        failures: own.filter(({ kind }) => kind !== 'registry' || managed?.connected !== true),
      })),
    ),
  );
  const severe = $derived(failures.filter(([{ tone }]) => tone === 'bad'));
  const mild = $derived(failures.filter(([{ tone }]) => tone !== 'bad'));
  const open = $derived(failures.length + incidents.length);
  const unfolded = $state<Record<string, boolean>>({});
  let showsAll = $state(false);
  const shown = $derived(
    showsAll ? incidents : incidents.slice(0, Math.max(1, atFirst - failures.length)),
  );

  function say({ name, isOwn }: FleetSite, text: Text | undefined): string {
    return text ? renderText(text, isOwn ? t : withCommandsAt(t, name), clock.daemonMs) : '';
  }
</script>

{#snippet since(some: readonly Reported[])}
  {@const times = some.flatMap(({ condition }) => condition.sinceMs ?? [])}
  <span class="first since quiet num">
    {#if times.length > 0}{t('ui.overview.since', {
        time: timeOfDay(Math.min(...times), t, clock.todayMs),
      })}{/if}
  </span>
{/snippet}

{#snippet atOneSite(reported: Reported)}
  {@const { site, condition } = reported}
  <b class="first"><SiteName name={t('ui.fleet.at', { count: 1, site: site.name })} /></b>
  <details>
    <summary>{say(site, condition.text)}<ChevronDown size={12} /></summary>
    <p class="second">{say(site, condition.remedy)}</p>
  </details>
  {@render since([reported])}
  <span class="first actions"><RemedyButton {site} {condition} /></span>
{/snippet}

{#if open > 0}
  <section class="section" aria-labelledby="incidents">
    <div class="row">
      <h2 id="incidents">{t('ui.overview.incidents')}</h2>
      <span class="quiet">
        {t('ui.overview.incident-counts', { open, past: 0 })}
      </span>
    </div>
    <IncidentList>
      {#each severe as group (group[0].key)}<FailureRows {group} {propose} />{/each}
      {#each shown as [cause, group] (cause)}
        {@const [{ site, condition }] = group}
        {@const { tone, word } = lookOf(condition)}
        {@const count = new Set(group.map((one) => one.site)).size}
        <li>
          <span class="first"><StateBadge chip {tone} word={renderText(word, t, 0)} /></span>
          {#if group.length === 1}
            {@render atOneSite(group[0])}
          {:else}
            {@const items = offersFor(condition, propose)}
            <b class="first">
              <SiteName name={t('ui.fleet.at', { count, site: site.name })} />
            </b>
            <details bind:open={unfolded[cause]}>
              <summary>
                {t('ui.fleet.example', {
                  site: site.name,
                  text: say(site, condition.text),
                })}<ChevronDown size={12} />
              </summary>
            </details>
            {@render since(group)}
            <span class="first actions">
              {#if items.length === 0 || items[0]?.danger === true}
                <Button size="low" onclick={() => (unfolded[cause] = unfolded[cause] !== true)}>
                  {t('ui.overview.each-site', { shown: unfolded[cause] === true })}
                </Button>
              {/if}
              <Menu size="low" label={t('ui.many.decide')} {items} />
            </span>
          {/if}
        </li>
        {#if unfolded[cause] === true && group.length > 1}
          {#each group as one, index (index)}<li>
              <span class="first"></span>{@render atOneSite(one)}
            </li>{/each}
        {/if}
      {/each}
      {#each mild as group (group[0].key)}<FailureRows {group} {propose} />{/each}
    </IncidentList>
    {#if shown.length < incidents.length}
      <div>
        <Button kind="quiet" size="low" iconAfter={ChevronDown} onclick={() => (showsAll = true)}>
          {t('ui.overview.more-conditions', { count: incidents.length - shown.length })}
        </Button>
      </div>
    {/if}
  </section>
{/if}
