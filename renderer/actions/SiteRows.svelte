<!-- The plan of each of many sites, and then its result in the same place. -->
<script lang="ts">
  import { isFeasible } from '../../proto/actions/run.ts';
  import Sign from '../components/Sign.svelte';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import PlanText from './PlanText.svelte';
  import { outcomeOf, type Run, type Status } from './run.svelte.ts';

  const { run }: { run: Run<unknown, unknown> } = $props();
  const { t } = language;
  const tones = {
    asking: 'busy',
    running: 'busy',
    done: 'good',
    skipped: 'off',
    'not-done': 'bad',
    unconfirmed: 'unknown',
  } as const;

  function textsOf(status: Status<unknown, unknown>): readonly string[] {
    if ('error' in status) {
      const { text, remedy } = describeFailure(status.error, t);
      return [text, remedy];
    }
    if (status.state === 'planned') return status.summary.lines;
    if (status.state === 'applied') return status.report.lines;
    if (status.state === 'running') return [status.text];
    if (status.state === 'stopped') return [t('action.stopped')];
    return status.state === 'left-out' ? [t('ui.many.left-out')] : [];
  }
</script>

<ul aria-busy={run.phase === 'planning' || run.phase === 'running'}>
  {#each run.rows as row (row.site.name)}
    {@const { status, site } = row}
    <li>
      {#if status.state === 'planned' && isFeasible(status)}
        <label class="site row">
          <input type="checkbox" bind:checked={row.isChosen} disabled={run.phase === 'running'} />
          <b>{site.name}</b>
        </label>
        <div class:quiet={!row.isChosen}><PlanText planned={status} isBrief /></div>
      {:else}
        {@const outcome = outcomeOf(status)}
        <span class="site row"><Sign tone={tones[outcome]} size={15} /><b>{site.name}</b></span>
        <p class="second">
          <span class="toned medium" data-tone={tones[outcome]}>
            {t(`ui.many.state.${outcome}`)}
          </span>
          {textsOf(status).join(' ')}
        </p>
      {/if}
    </li>
  {/each}
</ul>

<style>
  ul {
    display: grid;
    grid-template-columns: fit-content(35%) minmax(0, 1fr);
    column-gap: var(--space-6);
    padding: 0;
    border-bottom: 1px solid var(--line);
  }
  li {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    align-items: start;
    padding-block: var(--space-2);
    border-top: 1px solid var(--line);
  }
  .site {
    overflow-wrap: anywhere;
  }
  input {
    flex: none;
  }
</style>
