<!-- Conditions that need a person, shown on every page until resolved, each with a button. -->
<script lang="ts">
  import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';
  import { having } from '../../proto/status/conditions.ts';
  import { renderText } from '../../proto/status/health.ts';
  import Button from '../components/Button.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { access } from '../lib/access.svelte.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { resume } from '../actions/pause.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';
  import ActionButton from '../overview/ActionButton.svelte';
  import PauseEnd from './PauseEnd.svelte';
  import RestartDue from './RestartDue.svelte';
  import { changeWatch } from '../settings/change-watch.svelte.ts';
  import HealthWatch from '../settings/HealthWatch.svelte';
  import RulesDue from './RulesDue.svelte';

  /** The page lists the conditions itself. */
  const { isListed }: { isListed: boolean } = $props();
  const { t } = language;
  const { daemon } = getHost();
  /** More are folded away: forty paused sites must leave room for the page. */
  const atOnce = 3;
  const pinned = $derived(
    daemonState.connection.state === 'connected'
      ? (daemonState.state?.summary?.conditions ?? []).filter(having('listing', 'pinned'))
      : [],
  );

  const isPause = having('siteState', 'paused');
  /** Whether a button resolves the condition, so that its command is not shown. */
  const hasWay = (one: Condition): boolean =>
    isPause(one) || one.code === 'config-restart' || one.code === 'config-waits';
</script>

{#snippet list(some: readonly Condition[])}
  {#each some as condition (`${condition.code} ${condition.subject}`)}
    {@const { code, subject, severity, text, remedy } = condition}
    {@const word = isPause(condition) ? 'paused' : severity}
    <div class="line" data-tone={toneOf(word)}>
      <StateBadge tone={toneOf(word)} word={stateLabel(word)} compact />
      <p>
        {text === undefined ? '' : renderText(text, t, clock.daemonMs)}
        {#if !hasWay(condition) && remedy !== undefined}
          <span class="second">{renderText(remedy, t, clock.daemonMs)}</span>
        {/if}
      </p>
      {#if isPause(condition)}
        <div class="tools">
          {#if access.may('pause')}<PauseEnd cluster={subject} />{/if}
          <Button does="resume" onclick={() => resume(daemon, subject)}>
            {t('ui.pause.resume')}<span class="spoken">{subject}</span>
          </Button>
        </div>
      {:else if code === 'config-restart'}
        <RestartDue />
      {:else if code === 'config-waits'}
        <RulesDue />
      {:else if code === 'config-undone' || code === 'config-sites-missing'}
        <ActionButton action={{ do: 'dismiss-trial', site: '' }} />
      {/if}
    </div>
  {/each}
{/snippet}

{#if changeWatch.before !== undefined && !pinned.some(({ code }) => code === 'config-restart')}
  {#key changeWatch.made}<HealthWatch before={changeWatch.before} />{/key}
{/if}
{#if pinned.length > 0 && !isListed}
  <section class="pinned" aria-label={t('ui.pinned.label')}>
    {@render list(pinned.slice(0, atOnce))}
    {#if pinned.length > atOnce}
      <details>
        <summary>{t('ui.pinned.more', { count: pinned.length - atOnce })}</summary>
        <div class="pinned">{@render list(pinned.slice(atOnce))}</div>
      </details>
    {/if}
  </section>
{/if}

<style>
  .pinned {
    display: flex;
    flex-direction: column;
    gap: var(--space-1);
  }
  .line {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-1) var(--space-2);
    padding: var(--space-1) var(--space-1) var(--space-1) var(--space-3);
    min-height: var(--row);
    border-radius: var(--radius-large);
    background: var(--tone-soft);
  }
  p {
    flex: 1 1 300px;
    min-width: 0;
    overflow-wrap: anywhere;
  }
</style>
