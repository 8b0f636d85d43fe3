<!-- An answer with one sentence, one button, and the evidence below. -->
<script lang="ts">
  import type { ControlMethod } from '../../proto/control/requests.ts';
  import type { WhyAction, WhyAnswer } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderText } from '../../proto/status/health.ts';
  import { whyNotes } from '../../proto/text/why-notes.ts';
  import Button from '../components/Button.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import Timeline from '../components/Timeline.svelte';
  import { syncState } from '../instances/status.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { stateLabel, toneOf } from '../lib/labels.ts';

  interface Props {
    answer: WhyAnswer;
    onact: (action: WhyAction) => void;
  }
  const { answer, onact }: Props = $props();
  const { t } = language;
  /** What the daemon is asked for in the end, where a button leads to that. */
  const methods: Readonly<Record<string, ControlMethod>> = {
    resume: 'resume',
    decide: 'approve',
    'edit-rule': 'applyRules',
  };
  const { sentence, action, sites, instances, total, history } = $derived(answer);
</script>

<div class="said" role="status">
  <p class="sentence">{sentence === undefined ? '' : renderText(sentence, t, clock.daemonMs)}</p>
  {#each whyNotes(answer) as note, index (index)}
    <p class="quiet">{renderText(note, t, clock.daemonMs)}</p>
  {/each}
</div>
{#if action !== undefined}
  <div class="tools">
    <Button does={methods[action.verb]} kind="main" onclick={() => onact(action)}>
      {action.label === undefined ? action.verb : renderText(action.label, t, 0)}
    </Button>
    <span class="quiet">{t('ui.why.command')} <code>{action.command}</code></span>
  </div>
{/if}

<section class="section">
  <h3>{t('ui.why.sites')}</h3>
  <dl class="pairs">
    {#each sites as { cluster, text, route } (cluster)}
      <dt>{cluster === '' ? t('ui.why.all-others') : cluster}</dt>
      <dd>
        {text === undefined ? '' : renderText(text, t, clock.daemonMs)}
        {#if route !== undefined}<span class="quiet">· {renderText(route, t, 0)}</span>{/if}
      </dd>
    {/each}
  </dl>
</section>

{#if total > 0 || history.length > 0}
  <details>
    <summary>{t('ui.why.details', { count: total })}</summary>
    <ul>
      {#each instances as row (`${row.serviceId}/${row.instanceId}/${row.originCluster}`)}
        <li>
          <StateBadge tone={toneOf(syncState(row))} word={stateLabel(syncState(row))} />
          <code>{row.endpoints[0]?.split('?')[0] ?? row.hostName}</code>
          <span class="quiet">
            {row.key?.name}
            {row.key?.version} · {row.originCluster} · {row.status}
          </span>
        </li>
      {/each}
    </ul>
    {#if total > instances.length}
      <p class="quiet">{t('ui.why.more', { count: total - instances.length })}</p>
    {/if}
    <Timeline entries={history} narrow />
  </details>
{/if}

<style>
  .said {
    display: grid;
    gap: var(--space-1);
    overflow-wrap: anywhere;
  }
  .sentence {
    font: var(--type-heading);
  }
  ul {
    padding: var(--space-2) 0;
    list-style: none;
  }
  li {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-2);
    overflow-wrap: anywhere;
  }
</style>
