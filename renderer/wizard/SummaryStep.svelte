<!-- Everything as the command line and the YAML that it equals; then start, and wait in sight. -->
<script lang="ts">
  import { RemoteError } from '../../proto/ipc/verbs.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { describeFailure, type Failure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import FileProblem from '../settings/FileProblem.svelte';
  import { restart } from '../settings/change-watch.svelte.ts';
  import { describeProblem } from '../settings/problem.ts';
  import Checked from './Checked.svelte';
  import { draft, steps } from './draft.svelte.ts';
  import { toCommand, toYaml } from './equivalents.ts';
  import FirstInstance from './FirstInstance.svelte';

  const { t } = language;
  const host = getHost();
  const { daemon, desktop } = host;
  const joinWithinMs = 60_000;
  const joinRetryMs = 500;
  const command = $derived(toCommand(draft.values));
  const yaml = $derived(toYaml(draft.values));
  let failure = $state.raw<Failure | undefined>();
  let busy = $state(false);
  let startedMs = $state<number | undefined>();

  const isDown = $derived(['stopped', 'failed'].includes(processState.process?.state ?? ''));
  /** What is wrong with an earlier step is said there; here is the way to it. */
  const elsewhere = $derived(
    steps.filter((step) => step !== 'summary' && draft.problemsOf(step).length > 0),
  );

  async function start(): Promise<void> {
    busy = true;
    failure = undefined;
    try {
      const { entries, version } = await daemon.config({});
      draft.fill(entries);
      const changes = [...draft.changes];
      if (changes.length > 0) {
        const outcome = await daemon.applyConfig({ expectedVersion: version, changes });
        draft.problems = outcome.problems;
        if (outcome.problems.length > 0) return;
      }
      await desktop?.changeSettings({ changes: { wizardDone: true } });
      startedMs = Date.now();
      const before = await daemon.version({}).catch(() => undefined);
      const isRestarted = (changes.length > 0 || isDown) && (await restart(host));
      if (draft.code !== '') await join(draft.code, isRestarted ? before?.startedMs : undefined);
    } catch (error) {
      failure = describeFailure(error, t);
      startedMs = undefined;
    } finally {
      busy = false;
    }
  }

  /** Joins once the syncer has started. A code works once, so this is not repeated if its answer is lost. */
  async function join(code: string, endingMs: number | undefined): Promise<void> {
    await waitForStart(endingMs);
    await daemon.joinPool({ code });
  }

  /** Waits for a syncer that is starting. The one from `endingMs`, with the answers before, may still be there. */
  async function waitForStart(endingMs: number | undefined): Promise<void> {
    const untilMs = Date.now() + joinWithinMs;
    for (;;) {
      try {
        const { startedMs: sinceMs } = await daemon.version({});
        if (sinceMs !== endingMs || Date.now() > untilMs) return;
      } catch (error) {
        const isAway = error instanceof RemoteError && /^(control\.|unreachable$)/.test(error.code);
        if (!isAway || Date.now() > untilMs) throw error;
      }
      await new Promise((resolve) => setTimeout(resolve, joinRetryMs));
    }
  }

  const copy = (text: string): void => void copyText(text, t);
</script>

<div class="equal">
  <h3>{t('ui.wizard.summary.command')}</h3>
  <Button kind="quiet" onclick={() => copy(command)}>{t('ui.do.copy')}</Button>
  <pre class="mono">{command}</pre>
</div>
<div class="equal">
  <h3>{t('ui.wizard.summary.yaml')}</h3>
  <Button kind="quiet" onclick={() => copy(yaml)}>{t('ui.do.copy')}</Button>
  <pre class="mono">{yaml}</pre>
</div>

<div aria-live="polite">
  {#each elsewhere as step (step)}
    {#each draft.problemsOf(step) as problem, index (index)}
      <Checked tone="bad" word={stateLabel('error')} text={describeProblem(problem, t).text}>
        <a href={formatRoute({ page: 'wizard', query: { step } })}>{t(`ui.wizard.step.${step}`)}</a>
      </Checked>
    {/each}
  {/each}
  {#if failure !== undefined}
    <Checked tone="bad" word={stateLabel('failed')} text={failure.text} remedy={failure.remedy}>
      {#if draft.code !== ''}
        <a href={formatRoute({ page: 'wizard', query: { step: 'pool' } })}
          >{t('ui.wizard.step.pool')}</a
        >
      {/if}
    </Checked>
  {/if}
  {#if draft.problems.some(({ code }) => code.startsWith('config.file-'))}
    <FileProblem onended={() => void draft.check(daemon)} />
  {/if}
  {#if startedMs !== undefined}
    <FirstInstance {startedMs} onagain={() => (startedMs = undefined)} />
  {/if}
</div>

<footer>
  <Button onclick={() => router.go('wizard', { step: 'mode' })}>{t('ui.wizard.back')}</Button>
  {#if startedMs === undefined}
    <Button kind="main" disabled={busy || draft.problems.length > 0} onclick={() => void start()}
      >{t('ui.wizard.summary.start')}</Button
    >
  {:else}
    <Button kind="main" onclick={() => router.go('overview')}>{t('ui.wizard.summary.open')}</Button>
  {/if}
</footer>

<style>
  .equal {
    display: grid;
    grid-template-columns: 1fr max-content;
    align-items: center;
  }
  pre {
    grid-column: 1 / -1;
    overflow-x: auto;
    margin: 0;
    padding: var(--space-3);
    border-radius: var(--radius-small);
    background: var(--surface-sunken);
  }
  footer {
    display: flex;
    gap: var(--space-2);
    padding-top: var(--space-2);
  }
</style>
