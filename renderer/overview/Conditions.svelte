<!-- What is not as it should be now, one row for each cause, with its action. A click on the text shows what else can be done. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { Condition, Text } from '../../proto/gen/syncer/control/v1/control.ts';
  import { causeKey, nameSites, type Group } from '../../proto/status/causes.ts';
  import {
    renderSentence,
    renderText,
    textArgument,
    timeOfDay,
  } from '../../proto/status/health.ts';
  import { remedyActions } from '../../proto/status/actions.ts';
  import CallsButton from '../calls/CallsButton.svelte';
  import Button from '../components/Button.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { distinctKeys } from '../lib/distinct-keys.ts';
  import { language } from '../lib/language.svelte.ts';
  import KnownCallers from '../service/KnownCallers.svelte';
  import PauseEnd from '../shell/PauseEnd.svelte';
  import RestartDue from '../shell/RestartDue.svelte';
  import RulesDue from '../shell/RulesDue.svelte';
  import SiteName from '../topology/SiteName.svelte';
  import ActionButton from './ActionButton.svelte';
  import IncidentList from './IncidentList.svelte';
  import { openIncidents, type OpenIncident } from './open-incidents.ts';

  interface Props {
    conditions: readonly Condition[];
    /** What the held removals would do here, once that is known. */
    heldFacts?: readonly Text[];
  }
  const { conditions, heldFacts = [] }: Props = $props();
  const { t } = language;
  /** Forty incidents must not push everything else out of reach. */
  const atFirst = 5;
  const incidents = $derived(openIncidents(conditions, daemonState.state?.peers?.peers ?? []));
  /** By cause. */
  const unfolded = $state<Record<string, boolean>>({});
  let showsAll = $state(false);
  const shown = $derived(showsAll ? incidents : incidents.slice(0, atFirst));
  // A host to join may have several addresses, each with a condition.
  const keys = $derived(
    distinctKeys(shown, ([{ condition: one }]) => `${one.code} ${one.subject}`),
  );

  function textOf({ code, text }: Condition): string {
    const texts = code === 'held-removals' && heldFacts.length > 0 ? heldFacts : [text];
    return texts.map((one) => one && renderText(one, t, clock.daemonMs)).join(' ');
  }
  function pauseEndOf(site: string): number | undefined {
    const { figures, peers } = daemonState.state ?? {};
    if (site === '') return figures?.pausedUntilMs;
    return peers?.peers.find(({ cluster }) => cluster === site)?.pausedUntilMs;
  }
</script>

{#snippet row({ condition, tone, word, site, action }: OpenIncident, isOfGroup = false)}
  {@const { code, subject, sinceMs, remedy, incident } = condition}
  {@const advice = remedy === undefined ? '' : renderText(remedy, t, clock.todayMs)}
  {@const others = remedyActions(condition, site)}
  {@const dismissal = others.find((one) =>
    ['dismiss', 'dismiss-trial', 'exclude'].includes(one.do),
  )}
  <li>
    <span class="first">
      {#if !isOfGroup}<StateBadge chip {tone} word={renderText(word, t, 0)} />{/if}
    </span>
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
      {#if incident.length > 1}
        <p class="second">{renderSentence(incident, t, clock.todayMs)}</p>
      {/if}
      {#if advice !== ''}<p class="second">{advice}</p>{/if}
      <!-- These stand below the remedy, which says when they are right. -->
      {#if dismissal === undefined && others.length > 0}
        <div class="others">
          {#each others as other (other.do)}<ActionButton action={other} subject={site} />{/each}
        </div>
      {/if}
      {#if action?.do === 'resume' && access.may('pause')}<p>
          <PauseEnd cluster={subject} untilMs={pauseEndOf(subject)} />
        </p>{/if}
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
      {:else if sinceMs !== undefined}
        {t('ui.overview.since', { time: timeOfDay(sinceMs, t, clock.todayMs) })}
      {/if}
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
  </li>
{/snippet}

{#snippet many(group: Group<OpenIncident>)}
  {@const [{ condition, tone, word, action }] = group}
  {@const { sinceMs } = condition}
  {@const cause = causeKey(condition)}
  {@const sites = group.map(({ site }) => site)}
  <li>
    <span class="first"><StateBadge chip {tone} word={renderText(word, t, 0)} /></span>
    <b class="first">{t('health.group.sites', { count: new Set(sites).size })}</b>
    <details bind:open={unfolded[cause]}>
      <summary>
        {t('health.group.example', { names: nameSites(sites, t), text: textOf(condition) })}
        <ChevronDown size={12} />
      </summary>
    </details>
    <span class="first since quiet num">
      {#if sinceMs !== undefined}
        {t('ui.overview.since', { time: timeOfDay(sinceMs, t, clock.todayMs) })}
      {/if}
    </span>
    <span class="first actions">
      <!-- The button of one site would pass for that of all. -->
      {#if action?.site === '' && action.query === undefined}
        <ActionButton {action} />
      {:else}
        <Button size="low" onclick={() => (unfolded[cause] = unfolded[cause] !== true)}>
          {t('ui.overview.each-site', { shown: unfolded[cause] === true })}
        </Button>
      {/if}
    </span>
  </li>
  {#if unfolded[cause]}
    {@const rowKeys = distinctKeys(group, ({ site }) => site)}
    {#each group as one, index (rowKeys[index])}{@render row(one, true)}{/each}
  {/if}
{/snippet}

{#if shown.length > 0}<IncidentList>
    {#each shown as group, index (keys[index])}
      {#if group.length > 1}{@render many(group)}{:else}{@render row(group[0])}{/if}
    {/each}
  </IncidentList>{/if}
{#if shown.length < incidents.length}
  <div>
    <Button kind="quiet" size="low" iconAfter={ChevronDown} onclick={() => (showsAll = true)}>
      {t('ui.overview.more-conditions', { count: incidents.length - shown.length })}
    </Button>
  </div>
{/if}

<style>
  .others {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    margin-top: var(--space-2);
  }
</style>
