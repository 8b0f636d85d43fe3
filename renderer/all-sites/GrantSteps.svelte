<!-- How a site comes to be managed from this computer. -->
<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Copy from '@lucide/svelte/icons/copy';
  import { listOf } from '../../proto/control/held-facts.ts';
  import { shellWord } from '../../proto/text/typed-text.ts';
  import Button from '../components/Button.svelte';
  import { copyText } from '../lib/copy-text.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { managedSites } from '../lib/managed-sites.svelte.ts';

  const { t } = language;
  const own = $derived(daemonState.state?.identity?.cluster ?? '');
  const others = $derived((daemonState.state?.pool?.sites ?? []).filter((site) => site !== own));
  const ungranted = $derived(others.filter((site) => managedSites.get(site) === undefined));
  const isJoined = $derived(others.length > 0);
  const command = $derived(`syncer managers allow ${shellWord(own)} --role admin`);
</script>

{#if isJoined && ungranted.length === 0}
  <p class="note" data-tone="good" role="status">{t('ui.fleet.steps.all-granted')}</p>
{/if}
<ol>
  {#each ['pool', 'grant', 'see'] as const as step, index (step)}
    {@const isDone = isJoined && (step === 'pool' || ungranted.length === 0)}
    <li>
      <span class="number num medium" aria-hidden="true">
        {#if isDone}<Check size={14} />{:else}{index + 1}{/if}
      </span>
      <div class="stack">
        <div>
          <b>{t(`ui.fleet.steps.${step}`)}</b>
          <p class="second">
            {isDone && ungranted.length > 0
              ? t('ui.fleet.steps.pool-done', {
                  count: ungranted.length,
                  names: listOf(ungranted, t),
                })
              : t(`ui.fleet.steps.${step}-about`)}
          </p>
        </div>
        {#if step === 'pool' && !isDone}
          <div>
            <Button size="low" does="invite" href="#/clusters">{t('health.action.sites')}</Button>
          </div>
        {:else if step === 'grant'}
          <div class="note row">
            <code>{command}</code>
            <Button
              size="low"
              icon={Copy}
              label={t('ui.do.copy')}
              onclick={() => void copyText(command, t)}
            />
          </div>
        {/if}
      </div>
    </li>
  {/each}
</ol>

<style>
  ol {
    display: grid;
    gap: var(--space-6);
    max-width: 640px;
    padding: var(--space-2) 0;
  }
  li {
    display: flex;
    gap: var(--space-3);
  }
  .number {
    display: grid;
    flex: none;
    place-items: center;
    width: 22px;
    height: 22px;
    border-radius: 50%;
    background: var(--accent-soft);
    color: var(--accent);
  }
  code {
    flex: 1;
    overflow-wrap: anywhere;
  }
</style>
