<!-- The removals of one site: cause, consequence, and where else the decision waits. -->
<script lang="ts">
  import {
    answerText,
    causeText,
    countsOf,
    elsewhereTexts,
    lossText,
  } from '../../proto/control/held-facts.ts';
  import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { HeldSite, ReviewHeldResponse } from '../../proto/gen/syncer/control/v1/held.ts';
  import { renderText } from '../../proto/status/health.ts';
  import HeldEverywhere from '../all-sites/HeldEverywhere.svelte';
  import type { Propose } from '../all-sites/offers.ts';
  import Card from '../components/Card.svelte';
  import Sign from '../components/Sign.svelte';
  import type { Tone } from '../components/tone.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { siteSubject } from '../../proto/actions/held.ts';
  import type { Decisions } from './decision.ts';
  import DecisionButtons from './DecisionButtons.svelte';

  interface Props {
    site: HeldSite;
    review: ReviewHeldResponse;
    decisions: Decisions;
    propose: Propose;
  }
  const { site, review, decisions, propose }: Props = $props();
  const { t } = language;
  const { waiting, answering, notAnswering } = $derived(countsOf(site));
  /** An address that answers speaks against the removal. */
  const answerTone = $derived(
    answering > 0 ? 'warn' : notAnswering === waiting ? 'off' : 'unknown',
  );
</script>

{#snippet fact(label: string, texts: readonly Text[], tone?: Tone)}
  <div>
    <dt class="small quiet">{label}</dt>
    <dd>
      {#if tone}<span class="sign"><Sign {tone} /></span>{/if}
      <div data-tone={tone} class:toned={tone === 'bad'} class:medium={tone === 'bad'}>
        {#each texts as text (text.key)}<p>{renderText(text, t, clock.todayMs)}</p>{/each}
      </div>
    </dd>
  </div>
{/snippet}

<Card
  title={site.cluster}
  hint={t('ui.held.site', { count: waiting, services: site.services })}
  divided
>
  {#snippet actions()}
    <HeldEverywhere origin={site.cluster} {propose} />
    <DecisionButtons size="low" subject={siteSubject(site, review.services)} {decisions} />
  {/snippet}
  <dl>
    {@render fact(t('ui.held.fact.cause'), [causeText(site)])}
    {@render fact(t('ui.held.fact.loss'), [lossText(site)], site.losing > 0 ? 'bad' : 'good')}
    {@render fact(t('ui.held.fact.answers'), [answerText(site)], answerTone)}
    {@render fact(t('ui.held.fact.elsewhere'), elsewhereTexts(site.cluster, review, t))}
  </dl>
</Card>

<style>
  dl {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 1px;
    background: var(--line);
  }
  dl > div {
    padding: var(--space-3) var(--space-4);
    background: var(--surface);
  }
  dd {
    display: flex;
    gap: 6px;
    margin-top: var(--space-1);
  }
  .sign {
    display: flex;
    align-items: center;
    height: 20px;
  }
  @media (width <= 520px) {
    dl {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
