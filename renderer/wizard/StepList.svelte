<!-- The steps with what was answered, the other language, and the way out. -->
<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import mark from '../icon.svg';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { draft, steps, type Step } from './draft.svelte.ts';
  import { leave } from './leave.ts';
  import OtherLanguage from './OtherLanguage.svelte';
  import { start } from './start.svelte.ts';

  const { step }: { step: Step } = $props();
  const { t } = language;
  const host = getHost();
  const shown = $derived(steps.filter((one) => one === step || draft.steps.includes(one)));

  function answerTo(question: Step): string {
    if (question === 'registry') return registryLabel(draft.registryKind);
    if (question === 'recovery') return draft.recovery.file;
    if (question === 'name') return draft.site;
    if (question === 'syncers') return t(`ui.wizard.answer.${draft.syncers}`);
    const site = draft.invitation?.detail.site ?? draft.joinAddresses[0]?.replace(/:\d+$/, '');
    if (site !== undefined) return t('ui.wizard.answer.join', { site });
    return t(`ui.wizard.answer.${draft.pool === 'new' ? 'new' : 'code'}`);
  }
</script>

<div class="side">
  <div class="row brand">
    <img src={mark} width="28" height="28" alt="" />
    <div>
      <b>{t('ui.wizard.product')}</b>
      <div class="family quiet">{registryLabel('servicecenter')}</div>
    </div>
  </div>
  <nav aria-label={t('ui.wizard.steps')}>
    <ol>
      {#each shown as name, index (name)}
        {@const isPast = index < shown.indexOf(step) && draft.isAnswered(name)}
        {@const check = draft.checkOf(name)}
        {@const isDone = isPast && check === 'passed'}
        <li class:done={isDone}>
          <a
            href={formatRoute({ page: 'wizard', query: { step: name } })}
            aria-current={name === step ? 'step' : undefined}
          >
            <span class="number num" aria-hidden="true">
              {#if isDone}<Check size={12} strokeWidth={3} />{:else}{index + 1}{/if}
            </span>
            <span class="words">
              {t(`ui.wizard.name.${name}`)}
              {#if isDone}
                <span class="small quiet truncate">{answerTo(name)}</span>
              {:else if isPast && check === 'failed'}
                <span class="small toned" data-tone="warn">{t('ui.wizard.answer.failed')}</span>
              {:else if isPast}
                <span class="small quiet">{t('ui.wizard.answer.unchecked')}</span>
              {/if}
            </span>
          </a>
        </li>
      {/each}
    </ol>
  </nav>
  <div class="row bottom">
    <OtherLanguage />
    {#if start.phase !== 'done' || start.hasProcessFailed}
      <Button kind="quiet" size="low" onclick={() => void leave(host, 'overview')}>
        {t('ui.wizard.skip')}
      </Button>
    {/if}
  </div>
</div>

<style>
  .side {
    display: flex;
    flex-direction: column;
    grid-area: steps;
    gap: 28px;
    padding: 20px 20px 17px;
    overflow-y: auto;
    border-inline-end: 1px solid var(--line);
    background: var(--window);
  }
  b {
    display: block;
    font: var(--type-heading);
    line-height: 16px;
  }
  .family {
    font: var(--type-axis);
  }
  ol {
    padding: 0;
    list-style: none;
  }
  li {
    position: relative;
    height: 56px;
  }
  li:not(:last-child)::before {
    position: absolute;
    inset-block: 25px 5px;
    inset-inline-start: 10px;
    border-inline-start: 1px solid var(--line-box);
    content: '';
  }
  a {
    display: flex;
    gap: 10px;
    border-radius: var(--radius-small);
    color: var(--text-quiet);
    text-decoration: none;
  }
  a:hover,
  a[aria-current],
  .done a {
    color: var(--text);
  }
  .words {
    display: grid;
    min-width: 0;
  }
  .number {
    display: grid;
    flex: none;
    width: 21px;
    height: 21px;
    border: 1px solid var(--line-strong);
    border-radius: 50%;
    font: var(--type-axis);
    font-weight: 600;
    place-items: center;
  }
  .done .number {
    background: var(--surface);
  }
  [aria-current] .number {
    border-color: var(--accent);
    background: var(--accent);
    color: var(--accent-text);
  }
  .bottom {
    justify-content: space-between;
    gap: 0;
    margin: auto calc(-1 * var(--space-2)) 0;
  }
  @media (width < 600px) {
    .side {
      flex-flow: row wrap;
      justify-content: space-between;
      gap: var(--space-2);
      padding: var(--space-3) var(--space-4);
    }
    nav {
      display: none;
    }
  }
</style>
