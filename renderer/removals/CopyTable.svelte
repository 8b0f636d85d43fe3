<!-- The held copies of one service. -->
<script lang="ts">
  import type { HeldService } from '../../proto/gen/syncer/control/v1/held.ts';
  import Button from '../components/Button.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Time from '../components/Time.svelte';
  import { getHost } from '../lib/context.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { formatTime } from '../lib/format.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { answerLabel } from './copy-columns.ts';
  import { copySubject, type Decisions } from './decision.ts';
  import DecisionButtons from './DecisionButtons.svelte';

  interface Props {
    service: HeldService;
    text: string;
    decisions: Decisions;
  }
  const { service, text, decisions }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const step = 50;
  const maxRows = 1_000;

  let limit = $state(step);
  const copies = new Resource(() => {
    const { cluster, originServiceId } = service;
    return daemon.heldCopies({ cluster, originServiceId, text, offset: 0, limit });
  });
  const rows = $derived(copies.value?.rows ?? []);
  const total = $derived(copies.value?.total ?? 0);

  // The service is a new object whenever one of its figures has changed.
  $effect(() => void copies.refresh());
</script>

{#if copies.error !== undefined}
  <Failed what={service.name} error={copies.error} onretry={() => void copies.refresh()} />
{:else if copies.value === undefined}
  <p class="more quiet"><Loading text={t('ui.loading.held')} brief /></p>
{/if}
<ul aria-label={service.name}>
  {#each rows as copy (copy.id)}
    <li class="row">
      <a href={formatRoute({ page: 'instances', query: { text: copy.id, row: copy.id } })}>
        <code>{copy.endpoint || copy.id}</code>
      </a>
      <span class="answer second">{answerLabel(copy.answer, t)}</span>
      <span class="quiet roomy"><Time timeMs={copy.heldSinceMs} as="age" brief /></span>
      <span class="row end">
        {#if copy.keepUntilMs !== undefined}
          <span class="tag">
            {t('ui.held.kept-until', {
              time: formatTime(copy.keepUntilMs, clock.todayMs, language.locale),
            })}
          </span>
        {:else if copy.decision !== 'waiting'}
          <span class="tag">{stateLabel(copy.decision === 'keep' ? 'kept' : copy.decision)}</span>
        {/if}
        {#if copy.decision !== 'approved'}
          <DecisionButtons size="low" subject={copySubject(copy)} {decisions} />
        {/if}
      </span>
    </li>
  {/each}
</ul>
{#if total > rows.length}
  <div class="more">
    <Button size="low" kind="quiet" disabled={limit >= maxRows} onclick={() => (limit += step)}>
      {t('ui.table.more', { count: total - rows.length })}
    </Button>
  </div>
{/if}

<style>
  ul {
    padding: 0;
    list-style: none;
  }
  li,
  .more {
    min-height: var(--row);
    padding: var(--space-1) var(--space-4) var(--space-1) var(--space-6);
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  a {
    flex: 0 1 280px;
    overflow-wrap: anywhere;
    white-space: normal;
  }
  .answer {
    flex: 0 1 160px;
  }
  .end {
    flex: none;
  }
</style>
