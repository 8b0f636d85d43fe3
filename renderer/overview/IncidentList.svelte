<!-- Open incidents, one row for each cause, with its action. A click on the text shows what else can be done. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { Condition, Text } from '../../proto/gen/syncer/control/v1/control.ts';
  import { chooseAction, remedyActions, type Action } from '../../proto/status/actions.ts';
  import type { Failure } from '../../proto/status/failures.ts';
  import { headlineOfGroup } from '../../proto/status/fleet.ts';
  import type { FleetSite } from '../../proto/status/fleet-site.ts';
  import {
    renderSentence,
    renderText,
    textArgument,
    timeOfDay,
  } from '../../proto/status/health.ts';
  import {
    groupIncidents,
    nameSites,
    type Group,
    type OpenIncident,
  } from '../../proto/status/incidents.ts';
  import { withCommandsAt } from '../../proto/text/commands-at.ts';
  import RemedyButton from '../all-sites/RemedyButton.svelte';
  import CallsButton from '../calls/CallsButton.svelte';
  import Button from '../components/Button.svelte';
  import type { MenuItem } from '../components/menu.ts';
  import Menu from '../components/Menu.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { distinctKeys } from '../lib/distinct-keys.ts';
  import { language } from '../lib/language.svelte.ts';
  import KnownCallers from '../service/KnownCallers.svelte';
  import PauseEnd from '../shell/PauseEnd.svelte';
  import RestartDue from '../shell/RestartDue.svelte';
  import RulesDue from '../shell/RulesDue.svelte';
  import SiteName from '../topology/SiteName.svelte';
  import ActionButton from './ActionButton.svelte';

  interface Props {
    incidents: readonly OpenIncident[];
    /** What the held removals would do here, once that is known. */
    heldFacts?: readonly Text[];
    /** What a manager can decide for all sites. Removing a site removes copies, so that is only in a menu. */
    offers?: (incident: OpenIncident) => readonly MenuItem[];
  }
  const { incidents, heldFacts = [], offers = () => [] }: Props = $props();
  const { t } = language;
  /** Forty incidents must not push everything else out of reach. */
  const atFirst = 5;
  const groups = $derived(groupIncidents(incidents));
  /** By the cause of a group, or the site of a failure. */
  const unfolded = $state<Record<string, boolean>>({});
  let showsAll = $state(false);
  const shown = $derived(showsAll ? groups : groups.slice(0, atFirst));
  // A host to join may have several addresses, each with a condition.
  const keys = $derived(distinctKeys(shown, ([{ cause, site }]) => `${cause} ${site}`));

  function say(text: Text | undefined, at?: FleetSite): string {
    const words = at === undefined || at.isOwn ? t : withCommandsAt(t, at.name);
    return text === undefined ? '' : renderText(text, words, clock.daemonMs);
  }
  function textOf({ code, text }: Condition, at?: FleetSite): string {
    const texts = code === 'held-removals' && heldFacts.length > 0 ? heldFacts : [text];
    return texts.map((one) => say(one, at)).join(' ');
  }
</script>

{#snippet badge({ tone, word }: OpenIncident)}<StateBadge chip {tone} word={say(word)} />{/snippet}

{#snippet since(some: readonly OpenIncident[])}
  {@const times = some.flatMap(({ condition }) => condition?.sinceMs ?? [])}
  {#if times.length > 0}
    {t('ui.overview.since', { time: timeOfDay(Math.min(...times), t, clock.todayMs) })}
  {/if}
{/snippet}

<!-- These stand below the remedy, which says when they are right. -->
{#snippet further(actions: readonly Action[], site: string)}
  {#if actions.length > 0}
    <div class="tools">
      {#each actions as action (action.do)}<ActionButton {action} subject={site} />{/each}
    </div>
  {/if}
{/snippet}

{#snippet ofFailure(incident: OpenIncident, failure: Failure)}
  {@const { site, condition, notes = [] } = incident}
  <details class="across" bind:open={unfolded[`at ${site}`]}>
    <summary>
      <span>
        {say(failure.headline)}
        {#if condition}<br /><span class="second">{textOf(condition)}</span>{/if}
      </span>
      <ChevronDown size={12} />
    </summary>
    <p class="second">{[...notes, failure.remedy].map((one) => say(one)).join(' ')}</p>
    {@render further(condition ? remedyActions(condition, site) : [], site)}
  </details>
  <span class="first actions">
    {#if failure.kind === 'stopped'}
      <Button size="low" onclick={() => (unfolded[`at ${site}`] = true)}>
        {t('ui.fleet.how-to-start')}
      </Button>
    {:else}
      <RemedyButton {incident} />
    {/if}
    <Menu
      compact
      size="low"
      kind="quiet"
      label={t('ui.fleet.more', { site })}
      items={offers(incident)}
    />
  </span>
{/snippet}

{#snippet ofThisSite(incident: OpenIncident, condition: Condition)}
  {@const [{ site }, { code, subject, remedy }] = [incident, condition]}
  {@const action = chooseAction(condition)}
  {@const others = remedyActions(condition, site)}
  {@const dismissal = others.find((one) =>
    ['dismiss', 'dismiss-trial', 'exclude'].includes(one.do),
  )}
  <b class="first"><SiteName name={site} /></b>
  <details>
    <summary>
      {textOf(condition)}
      {#if code === 'service-down'}<KnownCallers
          id={textArgument(condition.text, 'id') ?? ''}
        />{/if}
      <ChevronDown size={12} />
    </summary>
    <!-- The first part of the story is in the text already. -->
    {#if condition.incident.length > 1}
      <p class="second">{renderSentence(condition.incident, t, clock.todayMs)}</p>
    {/if}
    {#if say(remedy) !== ''}<p class="second">{say(remedy)}</p>{/if}
    {@render further(dismissal === undefined ? others : [], site)}
    {#if action?.do === 'resume' && access.may('pause')}<p><PauseEnd cluster={subject} /></p>{/if}
  </details>
  <span class="first since quiet num">
    {#if dismissal !== undefined}
      <!-- Its text has the time. -->
      <ActionButton action={dismissal} {subject} />
    {:else if remedy?.key === 'health.calls-offer'}
      <CallsButton
        action="request"
        site={textArgument(remedy, 'site') ?? ''}
        others={textArgument(remedy, 'others')?.match(/[^,]+/g) ?? []}
      />
    {:else}{@render since([incident])}{/if}
  </span>
  <span class="first actions">
    {#if code === 'config-restart'}
      <RestartDue />
    {:else if code === 'config-waits'}
      <RulesDue />
    {:else if action !== undefined && action.do !== 'stop-waiting'}<!-- The verdict has that button, with its consequence. --><ActionButton
        {action}
        subject={dismissal === undefined ? site : subject}
      />{/if}
  </span>
{/snippet}

{#snippet row(incident: OpenIncident, isOfGroup = false)}
  {@const { failure, condition, at } = incident}
  <li>
    <span class="first">
      {#if !isOfGroup}{@render badge(incident)}{/if}
    </span>
    {#if failure}
      {@render ofFailure(incident, failure)}
    {:else if condition && at}
      <b class="first"><SiteName name={t('ui.fleet.at', { count: 1, site: at.name })} /></b>
      <details>
        <summary>{textOf(condition, at)}<ChevronDown size={12} /></summary>
        <p class="second">{say(condition.remedy, at)}</p>
      </details>
      <span class="first since quiet num">{@render since([incident])}</span>
      <span class="first actions"><RemedyButton {incident} /></span>
    {:else if condition}{@render ofThisSite(incident, condition)}{/if}
  </li>
{/snippet}

{#snippet many(group: Group<OpenIncident>)}
  {@const [first, ...others] = group}
  {@const { cause, site, failure, condition, at } = first}
  {@const sites = [...new Set(group.map((one) => one.site))]}
  {@const names = nameSites(sites, t)}
  {@const action = failure || at || !condition ? undefined : chooseAction(condition)}
  {@const example = failure ? 'ui.fleet.group' : at ? 'ui.fleet.example' : 'health.group.example'}
  {@const items = failure ? [] : offers(first)}
  {@const text = failure
    ? say(headlineOfGroup([failure, ...others.flatMap((one) => one.failure ?? [])]))
    : ((condition && textOf(condition, at)) ?? '')}
  <li>
    <span class="first">{@render badge(first)}</span>
    {#if !failure}
      <b class="first">
        <SiteName
          name={t(at ? 'ui.fleet.at' : 'health.group.sites', { count: sites.length, site })}
        />
      </b>
    {/if}
    <details class:across={failure} bind:open={unfolded[cause]}>
      <summary>
        {t(example, { site, names, text })}
        <ChevronDown size={12} />
      </summary>
    </details>
    {#if !failure}<span class="first since quiet num">{@render since(group)}</span>{/if}
    <span class="first actions">
      <!-- The button of one site would pass for that of all. -->
      {#if action?.site === '' && action.query === undefined}
        <ActionButton {action} />
      {:else if items.length === 0 || items[0]?.danger === true}
        <Button size="low" onclick={() => (unfolded[cause] = unfolded[cause] !== true)}>
          {t('ui.overview.each-site', { shown: unfolded[cause] === true })}
        </Button>
      {/if}
      <Menu size="low" label={t('ui.many.decide')} {items} />
    </span>
  </li>
  {#if unfolded[cause]}
    {@const rowKeys = distinctKeys(group, (one) => one.site)}
    {#each group as one, index (rowKeys[index])}{@render row(one, true)}{/each}
  {/if}
{/snippet}

{#if shown.length > 0}
  <ul>
    {#each shown as group, index (keys[index])}
      {#if group.length > 1}{@render many(group)}{:else}{@render row(group[0])}{/if}
    {/each}
  </ul>
{/if}
{#if shown.length < groups.length}
  <div>
    <Button kind="quiet" size="low" iconAfter={ChevronDown} onclick={() => (showsAll = true)}>
      {t('ui.overview.more-conditions', { count: groups.length - shown.length })}
    </Button>
  </div>
{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: auto fit-content(160px) minmax(0, 1fr) auto auto;
    column-gap: var(--space-4);
    padding: 0;
    list-style: none;
  }
  li {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    align-items: start;
    border-top: 1px solid var(--line);
  }
  .first {
    --control: 26px;
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-height: 35px;
    white-space: nowrap;
  }
  b {
    min-width: 0;
  }
  .since,
  .actions {
    justify-content: end;
  }
  .actions > :global(.button:first-child) {
    min-width: 88px;
  }
  details {
    padding-block: 7px;
    overflow-wrap: anywhere;
  }
  summary {
    display: flex;
    gap: 6px;
    list-style: none;
  }
  summary :global(svg) {
    color: var(--text-quiet);
    margin-top: var(--space-1);
  }
  details[open] summary :global(svg) {
    rotate: 180deg;
  }
  details > p {
    margin-top: var(--space-1);
  }
  .tools {
    margin-top: var(--space-2);
  }
  .across {
    grid-column: 2 / 5;
  }
  @media (width < 900px) {
    ul {
      grid-template-columns: auto minmax(0, 1fr) auto auto;
    }
    li > details {
      grid-area: 2 / 1 / 3 / -1;
      padding-top: 0;
    }
  }
  @media (width <= 520px) {
    ul {
      display: block;
    }
    li {
      display: flex;
      flex-wrap: wrap;
      column-gap: var(--space-3);
    }
    .first {
      min-width: 0;
    }
    details {
      flex-basis: 100%;
    }
  }
</style>
