<!-- The plan for another compatibility level: which changes concern this site, and who gains or loses copies. -->
<script lang="ts">
  import { changeLevel } from '../../proto/actions/level.ts';
  import type { CompatibilityPlan } from '../../proto/gen/syncer/control/v1/compatibility.ts';
  import { levelPlanText } from '../../proto/text/compatibility-text.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { watchChange } from './change-watch.svelte.ts';
  import PlanEffects from '../rules/PlanEffects.svelte';

  interface Props {
    target: string;
    /** The flag or variable that sets the level; empty if it can be changed here. */
    lockedBy: string;
    onclose: () => void;
  }
  const { target, lockedBy, onclose }: Props = $props();
  const { t } = language;
  const mayApply = $derived(lockedBy === '' && access.may('applyConfig'));
</script>

<ActionDialog
  action={changeLevel(target, false)}
  blocked={!mayApply}
  ondone={({ problems }: { problems: readonly unknown[] }) =>
    problems.length === 0 && watchChange()}
  {onclose}
>
  {#snippet details({ plan }: { plan: CompatibilityPlan })}
    {@const text = levelPlanText(plan, t, language.locale)}
    {@const concerning = text.lines.filter(({ concerns }) => concerns !== '')}
    {@const others = text.lines.filter(({ concerns }) => concerns === '')}
    <p>{text.summary}</p>
    {#if concerning.length > 0}
      <ul>
        {#each concerning as line (line.name)}
          <li>
            <p>{line.text}</p>
            <p class="small second">{line.concerns}</p>
          </li>
        {/each}
      </ul>
    {/if}
    {#if others.length > 0}
      <details>
        <summary class="second">{t('compatibility.others', { count: others.length })}</summary>
        <ul>
          {#each others as line (line.name)}<li class="second">{line.text}</li>{/each}
        </ul>
      </details>
    {/if}
    {#if plan.effects && (plan.effects.changes.length + plan.effects.unknownSites.length > 0 || concerning.length === 0)}
      <PlanEffects effects={plan.effects} />
    {/if}
    <p class="second">
      {#if lockedBy !== ''}
        {t('ui.settings.locked', { source: lockedBy })}
      {:else}
        {t(mayApply ? 'compatibility.restarts' : 'ui.settings.read-only')}
      {/if}
    </p>
  {/snippet}
</ActionDialog>

<style>
  ul {
    padding: 0;
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    list-style: none;
  }
  li {
    padding: 10px var(--space-3);
    overflow-wrap: anywhere;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  details > ul {
    margin-top: var(--space-2);
  }
  summary {
    cursor: pointer;
  }
</style>
