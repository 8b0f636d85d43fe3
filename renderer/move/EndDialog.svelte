<!-- Finishes a move, or goes back. Shows the daemon's plan and who would lose what, and asks for the site that ends. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type {
    CancelMoveResponse,
    FinishMoveResponse,
    MoveReport,
    MoveStep,
  } from '../../proto/gen/syncer/control/v1/move.ts';
  import { obstacleText } from '../../proto/text/move-text.ts';
  import type { MessageKey } from '../../proto/text/translate.ts';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { acceptedPlaces } from './accepted.ts';
  import { ending } from './ending.svelte.ts';
  import { namesOf, type End } from './heading.ts';
  import Outcome from './Outcome.svelte';
  import { Step } from './step.svelte.ts';

  const props: { end: End; report: MoveReport; ondone: () => void; onclose: () => void } = $props();
  const { end, report, ondone, onclose } = untrack(() => ({ ...props }));
  const { t } = language;
  const { daemon } = getHost();
  const names = namesOf(report, t);
  const site = report[end === 'finish' ? 'from' : 'to']?.site?.name ?? '';
  const step = new Step();
  const except = acceptedPlaces();
  const ask = (how: { dryRun: boolean; force: boolean }) =>
    end === 'finish' ? daemon.finishMove({ ...how, except }) : daemon.cancelMove(how);

  const plan = new Resource<FinishMoveResponse | CancelMoveResponse>(() =>
    ask({ dryRun: true, force: false }),
  );
  void plan.refresh();
  const refusal = $derived(plan.value?.refusal);
  /** Only after a warning. Otherwise the daemon refuses if something has changed since the plan. */
  const force = $derived(refusal !== undefined);
  const reasons = $derived.by(() => {
    const now = plan.value !== undefined && 'report' in plan.value ? plan.value.report : undefined;
    return now?.obstacles.map((obstacle) => obstacleText(obstacle, now, t)) ?? [];
  });
  const textOf = (key: string, { texts, numbers }: MoveStep): string =>
    t(key as MessageKey, { ...texts, ...numbers });

  async function confirm(): Promise<void> {
    const request = ask({ dryRun: false, force });
    if (await step.run(ending.follow(end, report, request))) ondone();
    else void plan.refresh();
  }
</script>

<Dialog
  title={t(`ui.move.${end}.title`, names)}
  verb={t(`ui.move.${end}.do`, { force: String(force) })}
  danger
  running={step.isBusy}
  blocked={plan.value === undefined || plan.error !== undefined}
  typed={site}
  typedLabel={t('ui.clusters.leave-type', { node: site })}
  onconfirm={() => void confirm()}
  oncancel={onclose}
>
  {#if plan.error !== undefined}
    <Failed
      inDialog
      what={t('ui.move.plan')}
      error={plan.error}
      onretry={() => void plan.refresh()}
    />
  {:else if plan.value === undefined}
    <p class="quiet">{t('ui.move.planning')}</p>
  {:else}
    {#if refusal !== undefined}
      <Notice
        tone="warn"
        word={stateLabel('warning')}
        text={textOf(`errors.${refusal.code}.text`, refusal)}
      >
        {#each reasons as reason, index (index)}<p class="second">{reason}</p>{/each}
      </Notice>
    {/if}
    <ol aria-label={t('ui.move.plan')}>
      {#each plan.value.steps as line, index (index)}
        <li>{textOf(`move.plan.${line.code}`, line)}</li>
      {/each}
    </ol>
  {/if}
  <Outcome {step} busy={t(`ui.move.${end}.busy`, names)} />
</Dialog>

<style>
  ol {
    display: grid;
    gap: var(--space-2);
    padding-inline-start: 20px;
    overflow-wrap: anywhere;
  }
  li::marker {
    color: var(--text-quiet);
  }
</style>
