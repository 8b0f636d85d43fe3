<!-- Takes one change back and keeps the later ones. Its plan is shown first. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import { describeError, SyncerError } from '../../proto/errors.ts';
  import type { RecordedChange } from '../../proto/gen/syncer/control/v1/changes.ts';
  import { confirmationOf, warningText } from '../../proto/rules/plan-text.ts';
  import { reversed, deriveUndo } from '../../proto/rules/undo.ts';
  import Counts from '../components/Counts.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import PlanEffects from '../rules/PlanEffects.svelte';
  import { applyChange } from '../settings/apply-change.ts';
  import { lossRows } from '../settings/losses.ts';
  import { describeProblem } from '../settings/problem.ts';
  import ValueChanges from './ValueChanges.svelte';

  interface Props {
    change: RecordedChange;
    /** The replica that recorded it. */
    node: string | undefined;
    onclose: () => void;
  }
  const { change, node, onclose }: Props = $props();
  const { daemon } = getHost();
  const { t } = language;
  const identity = $derived(daemonState.state?.identity);
  let busy = $state(false);

  const proposal = new Resource(async () => {
    const config = await daemon.config({});
    const { changes, rules, rollsBack } = deriveUndo(
      change,
      config,
      node === identity?.node ? undefined : node,
    );
    const verdict = await daemon.validateConfig({ changes });
    const effects =
      rules === undefined ? undefined : (await daemon.previewRules({ rules })).effects;
    return { ...verdict, changes, rollsBack, effects, expectedVersion: config.version };
  });
  onMount(() => void proposal.refresh());

  const obstacle = $derived.by(() => {
    const { error, value } = proposal;
    if (error instanceof SyncerError) return describeError(error, t);
    // Without their secrets, the other values may not fit together.
    const problem = value?.rollsBack === false ? value.problems[0] : undefined;
    return problem && describeProblem(problem, t);
  });
  const plan = $derived(
    obstacle === undefined && proposal.error === undefined ? proposal.value : undefined,
  );
  const confirmation = $derived.by(() => {
    if (plan === undefined) return undefined;
    const { effects, changes, losses } = plan;
    const changesImport = changes.some(({ key }) => key !== 'rules.export');
    const word = identity?.cluster ?? '';
    const ofRules = effects && confirmationOf(effects, { site: word, changesImport }, t);
    const count = losses.reduce((sum, loss) => sum + loss.count, 0);
    // `losses` also counts copies that are only renamed.
    const isPlanned = effects !== undefined && changes.every(({ key }) => key.startsWith('rules.'));
    if (ofRules !== undefined || isPlanned || count === 0) return ofRules;
    return { word, label: t('ui.rules.plan.confirm', { count, word }) };
  });
  /** A rule that comes back may stand behind a later one. */
  const warnings = $derived(
    (plan?.effects?.warnings ?? [])
      .filter(({ earlier }) => earlier !== undefined)
      .map((each) =>
        t('ui.rules.warning.at', {
          direction: each.direction,
          position: each.index + 1,
          text: warningText(each, t),
        }),
      ),
  );

  async function apply(): Promise<void> {
    if (plan === undefined) return;
    const { expectedVersion, changes, rollsBack, effects } = plan;
    busy = true;
    const request = rollsBack
      ? daemon.rollBackConfig({ expectedVersion })
      : daemon.applyConfig({ expectedVersion, changes });
    if (await applyChange(request, effects)) onclose();
    else await proposal.refresh();
    busy = false;
  }
</script>

<Dialog
  title={t('ui.change.undo-title')}
  verb={t('ui.watch.go-back')}
  danger={confirmation !== undefined}
  typed={confirmation?.word ?? ''}
  typedLabel={confirmation?.label ?? ''}
  blocked={plan === undefined}
  {busy}
  onconfirm={() => void apply()}
  oncancel={onclose}
>
  {#if obstacle !== undefined}
    <Notice
      tone="warn"
      word={t('ui.state.warning')}
      text={obstacle.text}
      remedy={obstacle.remedy}
    />
  {:else if proposal.error !== undefined}
    <Failed
      what={t('ui.rules.what-plan')}
      error={proposal.error}
      inDialog
      onretry={() => void proposal.refresh()}
    />
  {:else if plan === undefined}
    <p class="quiet" role="status">{t('ui.rules.planning')}</p>
  {:else}
    <p class="second">
      {t('ui.change.undo-about')}
      {#if plan.restartKeys.length > 0}{t('ui.settings.restart-after')}{/if}
    </p>
    <ValueChanges values={reversed(change.values)} />
    {#if plan.effects !== undefined}
      <PlanEffects effects={plan.effects} {warnings} />
    {:else if plan.losses.length > 0}
      <h3>{t('ui.settings.loses-title')}</h3>
      <Counts rows={lossRows(plan.losses, t)} />
    {/if}
  {/if}
</Dialog>
