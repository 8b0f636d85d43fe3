<!-- What is not as it should be, the worst first, each with what to do. -->
<script lang="ts">
  import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderSentence, renderText } from '../../proto/health.ts';
  import Button from '../components/Button.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { distinctKeys } from '../lib/distinct-keys.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { router } from '../lib/router.svelte.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';

  const { conditions }: { conditions: readonly Condition[] } = $props();
  const { t } = language;
  const { daemon } = getHost();
  /** More than these are folded away, so that the picture stays in view. */
  const atOnce = 3;
  const said = $derived(conditions.filter(({ text }) => text !== undefined));

  function stopWaiting(): void {
    void carryOut(daemon.stopWaiting({}), t, ({ ended }) =>
      t(ended ? 'ui.overview.wait-ended' : 'cli.say.no-wait'),
    );
  }
</script>

{#snippet words({ severity, text, incident }: Condition)}
  <StateBadge tone={toneOf(severity)} word={stateLabel(severity)} compact />
  <span class="words">
    {text === undefined ? '' : renderText(text, t, clock.daemonMs)}
    <!-- Its beginning alone is in the text already. -->
    {#if incident.length > 1}<br />{renderSentence(incident, t, clock.todayMs)}{/if}
  </span>
{/snippet}
{#snippet list(some: readonly Condition[])}
  <!-- A host to join may have several addresses, each with a condition. -->
  {@const keys = distinctKeys(some, ({ code, subject }) => `${code} ${subject}`)}
  {#each some as condition, index (keys[index])}
    {@const { code, subject, severity, remedy } = condition}
    {#if code === 'held-removals'}
      <div class="condition line {toneOf(severity)}">
        {@render words(condition)}
        <Button onclick={() => router.go('held', { cluster: subject })}
          >{t('why.do.decide')}<span class="spoken">{subject}</span></Button
        >
      </div>
    {:else if code === 'registry-waiting-for-owners' || code === 'registry-suspicious-loss'}
      <div class="condition {toneOf(severity)}">
        <div class="line">
          {@render words(condition)}
          <Button does="stopWaiting" onclick={stopWaiting}>{t('ui.overview.stop-waiting')}</Button>
        </div>
        {#if remedy !== undefined}<p>{renderText(remedy, t, clock.daemonMs)}</p>{/if}
      </div>
    {:else}
      <details class="condition {toneOf(severity)}">
        <summary class="line">{@render words(condition)}</summary>
        {#if remedy !== undefined}<p>{renderText(remedy, t, clock.daemonMs)}</p>{/if}
      </details>
    {/if}
  {/each}
{/snippet}

{#if said.length > 0}
  <div class="conditions">
    {@render list(said.slice(0, atOnce))}
    {#if said.length > atOnce}
      <details>
        <summary>{t('ui.overview.more-conditions', { count: said.length - atOnce })}</summary>
        <div class="conditions">{@render list(said.slice(atOnce))}</div>
      </details>
    {/if}
  </div>
{/if}

<style>
  .conditions {
    display: flex;
    flex-direction: column;
    gap: var(--space-1);
  }
  details .conditions {
    margin-top: var(--space-1);
  }
  .condition {
    padding: 5px var(--space-3);
    border-inline-start: 3px solid var(--state-unknown);
    border-radius: var(--radius-small);
    background: var(--surface-raised);
  }
  .condition.warn {
    border-color: var(--state-warn);
    background: var(--state-warn-soft);
  }
  .condition.bad {
    border-color: var(--state-bad);
    background: var(--state-bad-soft);
  }
  .line {
    display: flex;
    align-items: baseline;
    gap: var(--space-2);
    list-style: none;
  }
  .words {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .condition summary::after {
    color: var(--text-quiet);
    content: '▾';
  }
  .condition[open] summary::after {
    content: '▴';
  }
  .condition p {
    padding: 2px 0 2px 20px;
  }
</style>
