<!-- The two sites, the progress, and the three checks that the verdict rests on. -->
<script lang="ts">
  import type { MoveReport } from '../../proto/gen/syncer/control/v1/move.ts';
  import { moveChecks, sideName } from '../../proto/text/move-text.ts';
  import Card from '../components/Card.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { toneLabel } from '../wizard/tone-label.ts';
  import ProgressBar from './ProgressBar.svelte';
  import SiteBox from './SiteBox.svelte';
  import { tones } from './view.ts';

  const { report }: { report: MoveReport } = $props();
  const { t } = language;
  const { from, to, counts, sinceMs } = $derived(report);
</script>

<Card>
  <div class="top">
    <div class="sites">
      {#if from}<SiteBox side={from} role="old" title={sideName(report, 'from', t)} />{/if}
      <svg width="48" height="8" aria-hidden="true">
        <path d="M0 4H42" stroke="currentColor" stroke-width="1.5" />
        <path d="M48 4l-7-3.5v7z" fill="currentColor" />
      </svg>
      {#if to}<SiteBox side={to} role="new" title={sideName(report, 'to', t)} />{/if}
    </div>
    {#if counts}<ProgressBar {counts} {sinceMs} />{/if}
  </div>
  <ul aria-label={t('ui.move.checks')}>
    {#each moveChecks(report, t) as { state, title, detail }, index (index)}
      <li>
        <span class="sign">
          <StateBadge tone={tones[state]} word={toneLabel(tones[state])} compact />
        </span>
        <div>
          <p class="medium">{title}</p>
          <p class="small quiet">{detail}</p>
        </div>
      </li>
    {/each}
  </ul>
</Card>

<style>
  .top {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-4) var(--space-8);
    padding: 22px var(--space-4);
    background: var(--surface-sunken);
  }
  .sites {
    display: flex;
    flex: 1 1 460px;
    align-items: center;
    min-width: 0;
    color: var(--line-strong);
  }
  ul {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: 1px;
    padding: 1px 0 0;
    background: var(--line);
  }
  li {
    display: flex;
    gap: 10px;
    padding: var(--space-3) var(--space-4);
    background: var(--surface);
  }
  .sign {
    display: flex;
    align-items: center;
    height: 20px;
  }
  @media (width <= 820px) {
    ul {
      grid-template-columns: minmax(0, 1fr);
    }
  }
  @media (width <= 520px) {
    .sites {
      flex-direction: column;
      align-items: stretch;
      gap: var(--space-2);
    }
    .sites > :global(a) {
      flex: none;
    }
    svg {
      display: none;
    }
  }
</style>
