<!-- “If this site fails”: the services that would have no instance left here, and who calls them. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import {
    callersText,
    impactVerdict,
    remainderText,
    unaffectedText,
  } from '../../proto/text/impact-text.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { toneOf } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';

  const { site }: { site: string } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const firstRows = 5;
  const moreRows = 200;
  /** An answer goes through all instances and asks the registry, so it is not renewed with each change. */
  const leastIntervalMs = 5_000;

  let limit = $state(firstRows);
  const impact = new Resource(() => daemon.impact({ cluster: site, limit }));
  $effect(() => {
    dependOn(limit);
    const subject = site;
    untrack(() => void impact.refreshAbout(subject));
  });
  $effect(() => {
    dependOn(daemonState.pulse);
    untrack(() => {
      const isAnswered = impact.value !== undefined || impact.error !== undefined;
      if (isAnswered && Date.now() - impact.loadedMs > leastIntervalMs) void impact.refresh();
    });
  });

  const answer = $derived(impact.value);
  const verdict = $derived(answer && impactVerdict(answer, t));
  const unlisted = $derived(
    answer ? answer.lost + answer.uncertain + answer.versionsLost - answer.services.length : 0,
  );
</script>

<Card title={t('impact.title')} divided>
  {#snippet actions()}
    {#if verdict}<StateBadge chip tone={toneOf(verdict.state)} word={verdict.text} />{/if}
  {/snippet}
  {#if impact.error !== undefined}
    <Failed
      what={t('impact.this')}
      error={impact.error}
      shownSinceMs={answer === undefined ? 0 : impact.loadedMs}
      onretry={() => void impact.refresh()}
    />
  {/if}
  {#if answer === undefined}
    <p class="row quiet"><Loading text={t('impact.loading')} error={impact.error} brief /></p>
  {:else}
    <ul>
      {#each answer.services as service, index (index)}
        <li>
          <a
            class="truncate"
            href={formatRoute({ page: 'services', query: { text: service.name } })}
          >
            {service.name}
            <span class="small quiet">{service.app} {service.environment}</span>
          </a>
          <span class="second">
            {service.outcome === 'lost'
              ? t('impact.instances', { count: service.instances })
              : remainderText(service, t)}
          </span>
          <span class={service.callers?.names.length ? 'second' : 'quiet'}>
            {callersText(service, t)}
          </span>
        </li>
      {/each}
    </ul>
    {#if unlisted > 0 || unaffectedText(answer, t) !== ''}
      <p class="row quiet">
        {unaffectedText(answer, t)}
        {#if unlisted > 0}
          <span class="end">
            <Button size="low" onclick={() => (limit += moreRows)}>
              {t('impact.more', { count: Math.min(unlisted, moreRows) })}
            </Button>
          </span>
        {/if}
      </p>
    {/if}
  {/if}
</Card>

<style>
  ul {
    padding: 0;
    list-style: none;
  }
  li,
  p {
    min-height: var(--row);
    padding: var(--space-1) var(--space-4);
  }
  li {
    display: grid;
    grid-template-columns: minmax(0, 5fr) minmax(0, 3fr) minmax(0, 4fr);
    align-items: center;
    gap: var(--space-3);
    overflow-wrap: anywhere;
  }
  li + li,
  ul:has(li) + p {
    border-top: 1px solid var(--line);
  }
  a {
    color: inherit;
  }
</style>
