<!-- One syncer or three. Both start as one: three go on to the page that adds the other two. -->
<script lang="ts">
  import Info from '@lucide/svelte/icons/info';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import CopyCommands from './CopyCommands.svelte';
  import { draft } from './draft.svelte.ts';
  import Option from './Option.svelte';
  import { start } from './start.svelte.ts';
  import StepForm from './StepForm.svelte';

  const { t } = language;
  const host = getHost();
  const choices = [
    { syncers: 'one', flag: '--mode single', places: [106] },
    { syncers: 'three', flag: '--mode cluster', places: [58, 106, 154] },
  ] as const;
  const isCluster = $derived(draft.inForce('mode') === 'cluster');
  const registry = $derived(
    draft.checks.registry === 'passed'
      ? registryLabel(draft.registryKind)
      : t('ui.wizard.name.registry'),
  );
  const begin = (): void => start.begin(host);
</script>

<StepForm
  step="syncers"
  title={t('ui.wizard.question.syncers')}
  sentence={t('ui.wizard.about.syncers')}
  onsubmit={begin}
>
  <div class="options" role="radiogroup" aria-label={t('ui.wizard.name.syncers')}>
    {#each choices as { syncers, flag, places } (syncers)}
      <Option
        group="syncers"
        title={t(`ui.wizard.choice.${syncers}`)}
        about={t(`ui.wizard.choice.${syncers}-about`)}
        {flag}
        checked={draft.syncers === syncers}
        disabled={isCluster}
        onchoose={() => (draft.syncers = syncers)}
      >
        {#snippet picture()}
          <svg width="212" height="104" aria-hidden="true">
            {#each places as x, index (x)}
              <g class:leads={index === 0}>
                <path d="M{x} 42V66" />
                <rect x={x - 17} y="14.5" width="34" height="28" rx="6" />
                <circle cx={x} cy="28.5" r="2.8" />
                {#if index === 0 && places.length > 1}<circle
                    class="ring"
                    cx={x}
                    cy="28.5"
                    r="5"
                  />{/if}
              </g>
            {/each}
            <rect x="41" y="66.5" width="130" height="26" rx="6" />
            <text x="106" y="83.5">{registry}</text>
          </svg>
        {/snippet}
      </Option>
    {/each}
  </div>
  <p class="note small second">
    <Info size={14} />{t(isCluster ? 'ui.wizard.three-already' : 'ui.wizard.three-later')}
  </p>
  {#snippet footer()}
    <Button onclick={() => router.go('wizard', { step: 'pool' })}>{t('ui.wizard.back')}</Button>
    <CopyCommands kind="quiet" />
    <span class="end">
      <Button kind="main" disabled={!draft.isAnswered('syncers')} onclick={begin}>
        {t('ui.wizard.start')}
      </Button>
    </span>
  {/snippet}
</StepForm>

<style>
  .options {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(214px, 1fr));
    gap: var(--space-3);
  }
  rect,
  path {
    fill: var(--surface);
    stroke: var(--line-strong);
  }
  g:not(.leads) path {
    stroke-dasharray: 3 3;
  }
  circle {
    fill: var(--text-quiet);
  }
  .leads rect {
    stroke: var(--accent);
  }
  .leads circle {
    fill: var(--accent);
  }
  .leads .ring {
    fill: none;
    stroke: var(--accent);
  }
  text {
    fill: var(--text-second);
    font: var(--type-axis);
    font-weight: 500;
    text-anchor: middle;
  }
  .note {
    display: flex;
    gap: var(--space-2);
    padding: 10px var(--space-3);
    background: var(--surface-sunken);
    line-height: 18px;
  }
  .note :global(svg) {
    margin-top: 2px;
  }
</style>
