<!-- One effect of a plan, such as the services that a site loses. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import Minus from '@lucide/svelte/icons/minus';
  import Plus from '@lucide/svelte/icons/plus';
  import type { PlanPart } from '../../proto/rules/plan-text.ts';
  import { language } from '../lib/language.svelte.ts';

  const { part }: { part: PlanPart } = $props();
  const { t } = language;
  const looks = {
    loss: { tone: 'bad', Icon: Minus },
    gain: { tone: 'good', Icon: Plus },
    change: { tone: 'busy', Icon: ArrowRight },
  };
  const { tone, Icon } = $derived(looks[part.kind]);
  let isOpen = $state(false);
  /** A button in place of a single line would save nothing. */
  const shown = $derived(isOpen || part.lines.length <= 4 ? part.lines : part.lines.slice(0, 3));
</script>

<div class="part">
  <div class="head">
    <span class="mark" data-tone={tone}><Icon size={13} strokeWidth={2.6} /></span>
    <h3>{part.title}</h3>
    <span class="small quiet aside">{part.aside}</span>
  </div>
  <div class="body small">
    {#if shown.length > 0}
      <ul class:addresses={part.kind === 'change'}>
        {#each shown as line, index (index)}
          <li>
            <span class="truncate" title={line.title}>{line.name}</span>
            <span class="quiet num">{line.before}</span>
            <span class="row quiet">
              <ArrowRight size={12} /><span class="spoken">{t('ui.rules.plan.becomes')}</span>
            </span>
            <span class="medium num" class:bad={line.isBad}>{line.after}</span>
          </li>
        {/each}
      </ul>
    {/if}
    {#if shown.length < part.lines.length}
      <button type="button" onclick={() => (isOpen = true)}>
        {t(part.lines.length < part.total ? 'ui.rules.plan.show-first' : 'ui.rules.plan.show-all', {
          count: part.lines.length,
        })}
      </button>
    {:else if part.lines.length < part.total}
      <p class="quiet">{t('ui.rules.plan.more', { count: part.total - part.lines.length })}</p>
    {/if}
    {#if part.note !== ''}<p class="quiet">{part.note}</p>{/if}
  </div>
</div>

<style>
  .part {
    padding: 14px var(--plan-inset, 0) var(--space-3);
    border-bottom: 1px solid var(--line);
  }
  .head {
    display: flex;
    align-items: start;
    gap: var(--space-2);
  }
  h3 {
    flex: 1 1 auto;
  }
  .aside {
    flex: none;
    max-width: 40%;
    padding-top: 2px;
    text-align: end;
    overflow-wrap: anywhere;
  }
  .mark {
    display: grid;
    flex: none;
    place-items: center;
    width: 20px;
    height: 20px;
    border-radius: var(--radius-small);
    background: var(--tone-soft);
    color: var(--tone);
  }
  .body {
    display: grid;
    gap: var(--space-1);
    margin: 6px 0 0 28px;
  }
  ul {
    display: grid;
    grid-template-columns: minmax(60px, 1fr) auto 12px minmax(52px, auto);
    column-gap: 6px;
    padding: 0;
  }
  li {
    position: relative;
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    align-items: center;
    min-height: 23px;
  }
  .num {
    text-align: end;
  }
  /* Long addresses take a line of their own. */
  .addresses {
    display: block;
  }
  .addresses li {
    display: flex;
    flex-wrap: wrap;
    justify-content: end;
    gap: 0 6px;
    padding-block: 3px;
  }
  .addresses .truncate {
    flex: 1 1 48px;
  }
  .addresses .num {
    font-variant-numeric: normal;
    overflow-wrap: anywhere;
  }
  .bad {
    color: var(--state-bad);
  }
  button {
    justify-self: start;
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font-weight: 500;
    cursor: pointer;
  }
</style>
