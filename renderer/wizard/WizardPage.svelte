<!-- The first run, in five steps; each is checked live, may be skipped, and can be come back to. -->
<script lang="ts">
  import type { Component } from 'svelte';
  import Button from '../components/Button.svelte';
  import Page from '../components/Page.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { describeAnswer, isNoAddress } from '../settings/problem.ts';
  import Checked from './Checked.svelte';
  import { draft, steps, type Step } from './draft.svelte.ts';
  import LanguageStep from './LanguageStep.svelte';
  import ModeStep from './ModeStep.svelte';
  import PoolStep from './PoolStep.svelte';
  import RegistryStep from './RegistryStep.svelte';
  import SummaryStep from './SummaryStep.svelte';

  const { t } = language;
  const { daemon, desktop } = getHost();
  const views: Readonly<Record<Step, Component>> = {
    language: LanguageStep,
    registry: RegistryStep,
    pool: PoolStep,
    mode: ModeStep,
    summary: SummaryStep,
  };
  const step = $derived(steps.find((name) => name === router.get('step')) ?? steps[0]);
  const at = $derived(steps.indexOf(step));
  const View = $derived(views[step]);
  let heading = $state<HTMLElement>();

  // What is in force is the beginning; without a daemon it is the defaults.
  void daemon.config({}).then(
    ({ entries }) => draft.fill(entries),
    () => undefined,
  );
  $effect(() => draft.check(daemon));
  const problems = $derived(draft.problemsOf(step));

  // A new step is read from its heading.
  let shown: Step | undefined;
  $effect(() => {
    if (shown !== undefined && shown !== step) heading?.focus();
    shown = step;
  });

  function go(to: number): void {
    const next = steps[to];
    if (next !== undefined) router.go('wizard', { step: next });
  }

  async function leave(): Promise<void> {
    await desktop?.changeSettings({ changes: { wizardDone: true } }).catch(() => undefined);
    router.go('overview');
  }
</script>

<Page title={t('ui.wizard.title')}>
  {#snippet sentence()}<p>{t('ui.wizard.sentence')}</p>{/snippet}
  {#snippet actions()}
    <Button kind="quiet" onclick={() => void leave()}>{t('ui.wizard.leave')}</Button>
  {/snippet}

  <nav aria-label={t('ui.wizard.steps')}>
    <ol>
      {#each steps as name, index (name)}
        <li class:done={index < at}>
          <a
            href={formatRoute({ page: 'wizard', query: { step: name } })}
            aria-current={name === step ? 'step' : undefined}
            ><span class="number" aria-hidden="true">{index + 1}</span>{t(
              `ui.wizard.step.${name}`,
            )}</a
          >
        </li>
      {/each}
    </ol>
  </nav>

  <form
    onsubmit={(event) => {
      event.preventDefault();
      if (problems.length === 0) go(at + 1);
    }}
  >
    <h2 tabindex="-1" bind:this={heading}>
      {step === 'summary' && draft.problems.length > 0
        ? t('ui.settings.blocked', { count: draft.problems.length })
        : t(`ui.wizard.ask.${step}`)}
    </h2>
    <View />
    <div aria-live="polite">
      {#each problems.filter((problem) => !isNoAddress(problem)) as problem, index (index)}
        {@const { text, remedy } = describeAnswer(problem, t)}
        <Checked tone="bad" word={stateLabel('error')} {text} {remedy} />
      {/each}
    </div>
    {#if step !== 'summary'}
      <footer>
        <Button disabled={at === 0} onclick={() => go(at - 1)}>{t('ui.wizard.back')}</Button>
        <Button kind="main" disabled={problems.length > 0} onclick={() => go(at + 1)}
          >{t('ui.wizard.next')}</Button
        >
      </footer>
    {/if}
  </form>
</Page>

<style>
  ol {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-1);
    padding: 0;
    list-style: none;
  }
  li a {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    padding: var(--space-1) var(--space-3) var(--space-1) var(--space-1);
    border-radius: 16px;
    color: var(--text);
    text-decoration: none;
  }
  li a:hover {
    background: var(--surface-hover);
  }
  li a[aria-current] {
    background: var(--surface-selected);
    font-weight: 600;
  }
  .number {
    width: 22px;
    height: 22px;
    border: 1px solid var(--line-strong);
    border-radius: 50%;
    font-size: var(--size-small);
    line-height: 20px;
    text-align: center;
  }
  .done .number {
    border-color: var(--state-good);
    color: var(--state-good);
  }
  [aria-current] .number {
    border-color: var(--accent);
    background: var(--accent);
    color: var(--accent-text);
  }
  form {
    display: flex;
    flex-direction: column;
    gap: var(--space-4);
    max-width: 720px;
  }
  h2 {
    outline: none;
  }
  footer {
    display: flex;
    gap: var(--space-2);
    padding-top: var(--space-2);
  }
</style>
