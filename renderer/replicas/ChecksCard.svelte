<!-- What the switch depends on, ticked off as the machines report it. -->
<script lang="ts">
  import type { SwitchCheck } from '../../proto/gen/syncer/control/v1/replicas.ts';
  import { checkText, checkTitle } from '../../proto/status/replica-checks.ts';
  import Card from '../components/Card.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import type { Tone } from '../components/tone.ts';
  import { language } from '../lib/language.svelte.ts';

  const { checks }: { checks: readonly SwitchCheck[] } = $props();
  const { t } = language;

  function lookOf({ state, reason }: SwitchCheck): { tone: Tone; word: string } {
    if (state === 'ok') return { tone: 'good', word: t('ui.replicas.outcome.ok') };
    if (state === 'failed') return { tone: 'bad', word: t('ui.replicas.outcome.failed') };
    return {
      tone: reason === 'unknown' ? 'unknown' : 'busy',
      word: t('ui.replicas.outcome.waiting'),
    };
  }
</script>

<Card title={t('ui.replicas.step.check')} padded={checks.length === 0}>
  {#if checks.length === 0}
    <p class="second">{t('ui.replicas.checks-later')}</p>
  {:else}
    <ul>
      {#each checks as check (check.name)}
        {@const look = lookOf(check)}
        <li data-tone={look.tone}>
          <span class="sign"><StateBadge {...look} compact /></span>
          <div>
            <p class="medium">{checkTitle(check, t)}</p>
            <p class={['small', check.state === 'failed' ? 'toned' : 'quiet']}>
              {checkText(check, t)}
            </p>
          </div>
        </li>
      {/each}
    </ul>
  {/if}
</Card>

<style>
  ul {
    padding: 0;
    list-style: none;
  }
  li {
    display: flex;
    gap: 10px;
    padding: 6px var(--space-4) var(--space-2);
    border-top: 1px solid var(--line);
  }
  li[data-tone='bad'] {
    background: var(--tone-soft);
  }
  .sign {
    display: flex;
    flex: none;
    align-items: center;
    height: 20px;
  }
</style>
