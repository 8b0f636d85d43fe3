<!-- One decision for many sites: the plan of each, and then its result in the same place. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { compareNames } from '../../proto/status/site-state.ts';
  import Dialog from '../components/Dialog.svelte';
  import Sign from '../components/Sign.svelte';
  import { daemonAt } from '../lib/host.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Batch } from './batch.svelte.ts';
  import type { Proposal } from './offers.ts';

  const { proposal, onclose }: { proposal: Proposal; onclose: () => void } = $props();
  const { t } = language;
  const { decision, sites } = untrack(() => proposal);
  const batch = new Batch(
    sites.toSorted((a, b) => compareNames(a.name, b.name)),
    t,
  );
  void batch.plan(decision, ({ name, isOwn }) => daemonAt(isOwn ? undefined : { site: name }));

  const tones = {
    asking: 'busy',
    running: 'busy',
    done: 'good',
    needless: 'off',
    'not-done': 'bad',
    unconfirmed: 'unknown',
  } as const;
  const isPlanned = $derived(batch.phase === 'planned');
  const count = $derived(batch.steps.length);
  const removed = $derived(batch.steps.reduce((sum, { removes = 0 }) => sum + removes, 0));
  const states = $derived(batch.rows.map(({ status }) => status.state));
  const result = $derived(
    t('ui.many.result', {
      count: states.filter((state) => state === 'done').length,
      total: states.filter((state) => state !== 'needless').length,
    }),
  );
  const isOver = $derived(batch.phase === 'over');
</script>

<!-- It stays open while requests are under way, because only here are their results shown. -->
<Dialog
  ofSeveralSites
  title={isOver ? result : decision.title}
  {...isOver
    ? {}
    : { verb: t('ui.many.verb', { verb: decision.verb, count: isPlanned ? count : 0 }) }}
  danger={removed > 0}
  typed={isPlanned && removed > 0 ? String(removed) : ''}
  typedLabel={t('ui.many.type', { count: removed, word: String(removed) })}
  busy={!isPlanned}
  blocked={count === 0}
  onconfirm={() => void batch.run()}
  oncancel={() => (batch.phase === 'running' ? batch.cancel() : onclose())}
>
  {#if !isOver}<p class="second">{decision.about}</p>{/if}
  <ul aria-busy={!isPlanned && !isOver}>
    {#each batch.rows as row (row.site.name)}
      {@const { status, site } = row}
      <li>
        {#if status.state === 'planned'}
          <label class="site row">
            <input
              type="checkbox"
              bind:checked={row.isChosen}
              disabled={batch.phase === 'running'}
            />
            <b>{site.name}</b>
          </label>
          <div class:quiet={!row.isChosen}>
            <p>{status.text}</p>
            {#if status.warning !== undefined && row.isChosen}
              <p class="toned" data-tone="bad">{status.warning}</p>
            {/if}
          </div>
        {:else}
          <span class="site row">
            <Sign tone={tones[status.state]} size={15} /><b>{site.name}</b>
          </span>
          <p class="second">
            <span class="toned medium" data-tone={tones[status.state]}>
              {t(`ui.many.state.${status.state}`)}
            </span>
            {status.text}
          </p>
        {/if}
      </li>
    {/each}
  </ul>
  <span class="spoken" role="status">{isOver ? result : ''}</span>
</Dialog>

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
