<!-- What rules would change: who loses, who gains, which addresses change, and what is not known. -->
<script lang="ts">
  import type { RuleEffects } from '../../proto/gen/syncer/control/v1/rules.ts';
  import { planParts } from '../../proto/rules/plan-text.ts';
  import Sign from '../components/Sign.svelte';
  import { language } from '../lib/language.svelte.ts';
  import PlanSection from './PlanSection.svelte';

  interface Props {
    effects: RuleEffects;
    warnings?: readonly string[];
  }
  const { effects, warnings = [] }: Props = $props();
  const { t } = language;
  const parts = $derived(planParts(effects, t));
  const few = (sites: readonly string[]): string =>
    sites.length > 6
      ? t('ui.rules.plan.many-sites', { count: sites.length })
      : sites.join(t('ui.app.list-separator'));
</script>

<div>
  {#each parts as part, index (index)}<PlanSection {part} />{/each}
  <div class="notes small">
    {#each warnings as warning, index (index)}
      <p class="medium toned" data-tone="warn"><Sign tone="warn" size={14} />{warning}</p>
    {/each}
    {#if effects.unknownSites.length > 0}
      <p class="second">
        <Sign tone="unknown" size={14} />{t('ui.rules.plan.unknown', {
          sites: few(effects.unknownSites),
        })}
      </p>
    {/if}
    {#if parts.length === 0}
      <p class="second"><Sign tone="good" size={14} muted />{t('ui.rules.plan.nothing')}</p>
    {:else if effects.unchangedSites.length > 0}
      <p class="quiet">
        <span></span>{t('ui.rules.plan.unchanged', { sites: few(effects.unchangedSites) })}
      </p>
    {/if}
  </div>
</div>

<style>
  .notes {
    display: grid;
    gap: var(--space-2);
    padding: 14px var(--plan-inset, 0) var(--space-3);
  }
  .notes:not(:has(p)) {
    display: none;
  }
  p {
    display: grid;
    grid-template-columns: 14px 1fr;
    gap: 11px;
    padding-left: 3px;
  }
</style>
