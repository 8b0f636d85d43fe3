<!-- The row of one failure, or of many of one kind. Removing a site removes copies, so it is only in the menu. -->
<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
  import { nameSites, type Group } from '../../proto/status/causes.ts';
  import { headlineOfGroup, type Failure } from '../../proto/status/fleet-failures.ts';
  import { renderText } from '../../proto/status/health.ts';
  import Button from '../components/Button.svelte';
  import Menu from '../components/Menu.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import FailureButton from './FailureButton.svelte';
  import { goneOffers, type Propose } from './offers.ts';

  const { group, propose }: { group: Group<Failure>; propose: Propose } = $props();
  const { t } = language;
  const say = (text: Text): string => renderText(text, t, clock.todayMs);
  let isUnfolded = $state(false);
  const explained = $state<Record<string, boolean>>({});
</script>

{#snippet badge({ kind, tone }: Failure)}
  <span class="first"><StateBadge chip {tone} word={t('fleet.word', { kind })} /></span>
{/snippet}

{#snippet single(failure: Failure)}
  {@const { key, kind, site, headline, remedy } = failure}
  <details class="across" bind:open={explained[key]}>
    <summary>{say(headline)}<ChevronDown size={12} /></summary>
    <p class="second">{say(remedy)}</p>
  </details>
  <span class="first actions">
    {#if kind === 'stopped'}
      <Button size="low" onclick={() => (explained[key] = true)}>
        {t('ui.fleet.how-to-start')}
      </Button>
    {:else}
      <FailureButton {failure} />
    {/if}
    {#if kind === 'offline' || kind === 'stopped'}
      <Menu
        compact
        size="low"
        kind="quiet"
        label={t('ui.fleet.more', { site })}
        items={goneOffers(site, propose)}
      />
    {/if}
  </span>
{/snippet}

{#if group.length === 1}
  <li>{@render badge(group[0])}{@render single(group[0])}</li>
{:else}
  {@const names = group.map(({ site }) => site)}
  <li>
    {@render badge(group[0])}
    <details class="across" bind:open={isUnfolded}>
      <summary>
        {t('ui.fleet.group', { text: say(headlineOfGroup(group)), names: nameSites(names, t) })}
        <ChevronDown size={12} />
      </summary>
    </details>
    <span class="first actions">
      <Button size="low" onclick={() => (isUnfolded = !isUnfolded)}>
        {t('ui.overview.each-site', { shown: isUnfolded })}
      </Button>
    </span>
  </li>
  {#if isUnfolded}
    {#each group as failure (failure.key)}
      <li><span class="first"></span>{@render single(failure)}</li>
    {/each}
  {/if}
{/if}

<style>
  @media (width >= 900px) {
    .across {
      grid-column: 2 / 5;
    }
  }
</style>
