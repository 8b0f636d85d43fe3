<!-- “If this site fails”: the services that would have no instance left here, and who calls them. For a site that is
  cut off, the same services are at risk now, and their addresses are tried. -->
<script lang="ts">
  import Radar from '@lucide/svelte/icons/radar';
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
  import { serviceRoute } from '../service/service-route.ts';
  import { Trial } from '../service/trial.svelte.ts';
  import TrialNote from '../service/TrialNote.svelte';
  import OutOfService from './OutOfService.svelte';

  const { site, isCutOff = false }: { site: string; isCutOff?: boolean } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const firstRows = 5;
  const moreRows = 200;
  /** An answer goes through all instances and asks the registry, so it is not renewed with each change. */
  const leastIntervalMs = 5_000;
  /** Each affected service costs the registry a request. */
  const intervalPerServiceMs = 200;
  /** One attempt covers no more. */
  const maxTriedServices = 128;

  let limit = $state(firstRows);
  const impact = new Resource(() =>
    daemon.impact({
      cluster: site,
      limit: isCutOff ? Math.max(limit, maxTriedServices) : limit,
      strict: true,
    }),
  );
  $effect(() => {
    dependOn(limit);
    const subject = site;
    untrack(() => void impact.refreshAbout(subject));
  });
  $effect(() => {
    dependOn(daemonState.pulse);
    untrack(() => {
      const isAnswered = impact.value !== undefined || impact.error !== undefined;
      const intervalMs = Math.max(
        leastIntervalMs,
        Math.min(affected * intervalPerServiceMs, 60_000),
      );
      if (isAnswered && Date.now() - impact.loadedMs > intervalMs) void impact.refresh();
    });
  });

  const answer = $derived(impact.value);
  const affected = $derived(answer ? answer.lost + answer.uncertain + answer.versionsLost : 0);
  const shown = $derived(answer?.services.slice(0, limit) ?? []);
  const unlisted = $derived(affected - shown.length);
  const verdict = $derived(
    isCutOff && answer?.current === true
      ? { state: affected > 0 ? 'warn' : 'ok', text: t('impact.now.verdict', { count: affected }) }
      : answer && impactVerdict(answer, t),
  );

  const ids = $derived(
    answer?.services.slice(0, maxTriedServices).flatMap(({ id }) => id ?? []) ?? [],
  );
  const trial = new Trial(daemon, () => ({ services: ids, site }));
  const isTrialDue = $derived(isCutOff && ids.length > 0);
  $effect(() => {
    if (isTrialDue) untrack(() => void trial.run());
  });
</script>

{#snippet remedies()}
  <div class="note-of-trial">
    {#if affected > 0}<TrialNote {trial} />{/if}
  </div>
  <div class="tools">
    {#if affected > 0}
      <Button does="tryAddresses" icon={Radar} onclick={() => void trial.run()}>
        {t('impact.now.try')}
      </Button>
    {/if}
    <OutOfService {site} />
  </div>
{/snippet}

<Card
  title={isCutOff ? t('impact.now.title', { site }) : t('impact.title')}
  footer={isCutOff ? remedies : undefined}
  divided
>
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
      {#each shown as service, index (index)}
        {@const outcome = trial.outcomeOf((address) => address.service === service.id)}
        <li class:tried={isCutOff}>
          <a href={formatRoute(serviceRoute(service))}>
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
          {#if outcome !== undefined}<StateBadge calm {...outcome} />{/if}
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
  .tried {
    grid-template-columns: repeat(auto-fill, minmax(max(120px, 22%), 1fr));
    row-gap: 0;
  }
  .note-of-trial {
    flex: 1 1 240px;
  }
  .tools {
    font: var(--type-body);
    padding-block: var(--space-1);
  }
  li + li,
  ul:has(li) + p {
    border-top: 1px solid var(--line);
  }
  a {
    color: inherit;
  }
</style>
