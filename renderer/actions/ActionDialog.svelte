<!-- Shows the plan of an action, asks, and carries it out: at the site that is shown, or at many. -->
<script lang="ts" generics="Plan, Result">
  import { onDestroy, untrack, type Snippet } from 'svelte';
  import type { Action } from '../../proto/actions/action.ts';
  import { typedCount } from '../../proto/rules/plan-text.ts';
  import type { FleetSite } from '../../proto/status/fleet-site.ts';
  import { compareNames } from '../../proto/text/compare-names.ts';
  import Button from '../components/Button.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Loading from '../components/Loading.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import PlanText from './PlanText.svelte';
  import { outcomeOf, Run } from './run.svelte.ts';
  import SiteRows from './SiteRows.svelte';
  import { oneOfMany, shownAsSite } from './sites.ts';

  interface Props {
    /** Another action makes a new plan. */
    action: Action<Plan, Result>;
    sites?: readonly FleetSite[] | undefined;
    /** The fields that the action is made of. */
    children?: Snippet;
    /** Shows the plan of one site in place of its lines. */
    details?: Snippet<[Plan]>;
    /** A field is empty, so there is no plan yet. */
    isIncomplete?: boolean;
    blocked?: boolean;
    /** The action reaches other sites by itself, so the dialog names no site. */
    ofSeveralSites?: boolean;
    /** Stays open with the report. */
    showsResult?: boolean;
    /** Notes the report, although there is an `ondone`. */
    notesResult?: boolean;
    /** Takes the place of the note about a result at one site. If it returns true, the dialog shows that result. */
    ondone?: (result: Result, plan: Plan) => unknown;
    onclose: () => void;
  }
  const props: Props = $props();
  const { sites, notesResult = false, ondone, onclose } = untrack(() => ({ ...props }));
  const { t } = language;
  const { daemon } = getHost();
  let attempts = $state(0);
  /** Once it is under way, a change of the page must not replace it. */
  let confirmed: Run<Plan, Result> | undefined;
  let isClosed = false;
  onDestroy(() => (isClosed = true));

  const run = $derived.by(() => {
    const { action } = props;
    dependOn(attempts);
    if (confirmed !== undefined) return confirmed;
    const sorted = sites?.toSorted((a, b) => compareNames(a.name, b.name));
    return untrack(
      () =>
        new Run(
          action,
          sorted?.map((site) => oneOfMany(site, action.method)) ?? [shownAsSite(daemon)],
          t,
        ),
    );
  });
  $effect(() => {
    const next = run;
    if (props.isIncomplete !== true && next !== confirmed) untrack(() => void next.plan());
  });

  /** The pause between two plans of a volatile action. Each asks every site. */
  const refreshMs = 2_000;
  let refreshes = $state(0);
  $effect(() => {
    dependOn(refreshes);
    if (sites === undefined || props.action.isVolatile !== true || run.phase !== 'planned') return;
    const timer = setTimeout(() => void run.refresh().then(() => (refreshes += 1)), refreshMs);
    return () => clearTimeout(timer);
  });

  const heading = $derived(props.action.heading(t));
  const status = $derived(run.rows[0]?.status);
  const summaries = $derived(run.plans.map(({ summary }) => summary));
  const count = $derived(run.phase === 'planned' ? summaries.length : 0);
  const removes = $derived(summaries.reduce((sum, one) => sum + (one.removes ?? 0), 0));
  const isRisky = $derived(summaries.some(({ kind }) => kind === 'risky'));
  const typed = $derived.by(() => {
    if (count === 0 || props.blocked === true) return undefined;
    if (sites === undefined) return summaries[0]?.typed;
    return typedCount(
      removes,
      summaries.some((one) => one.typed !== undefined),
      t,
    );
  });
  const verb = $derived(
    sites
      ? t('ui.many.verb', { verb: heading.verb, count })
      : t('action.verb', { verb: heading.verb, isRisky }),
  );
  const result = $derived.by(() => {
    if (run.phase !== 'over' || sites === undefined) return undefined;
    const outcomes = run.rows
      .map((row) => outcomeOf(row.status))
      .filter((one) => one !== 'skipped');
    return t('ui.many.result', {
      count: outcomes.filter((one) => one === 'done').length,
      total: outcomes.length,
    });
  });

  async function confirm(): Promise<void> {
    const current = (confirmed = run);
    await current.apply();
    if (current.phase === 'planned') confirmed = undefined;
    const end = sites === undefined ? current.rows[0]?.status : undefined;
    if (end !== undefined && 'error' in end) {
      noteFailure(end.error, t);
      confirmed = undefined;
      attempts += 1;
    }
    if (end?.state !== 'applied') return;
    const { lines, heldBack = [], isIncomplete = false } = end.report;
    const staysOpen =
      ondone?.(end.result, end.plan) === true ||
      isIncomplete ||
      (props.showsResult === true && !isClosed);
    if (isIncomplete && isClosed) toasts.failed(lines.join(' '), '');
    if (staysOpen) return;
    if (ondone === undefined || notesResult) toasts.done(lines.join(' '), heldBack.length > 0);
    if (!isClosed) onclose();
  }
</script>

<!-- With many sites, it stays open while requests are under way, because only here are their results shown. -->
<Dialog
  ofSeveralSites={sites !== undefined || props.ofSeveralSites === true}
  title={result ?? heading.title}
  {...run.phase === 'over' ? {} : { verb }}
  danger={heading.isDangerous === true || typed !== undefined || isRisky}
  typed={typed?.word ?? ''}
  typedLabel={typed?.label ?? ''}
  running={run.phase === 'running' && sites === undefined}
  blocked={count === 0 || props.blocked === true}
  onconfirm={() => void confirm()}
  oncancel={() => (run.phase === 'running' && sites ? run.cancel() : onclose())}
>
  {#if run.phase !== 'over'}
    {#if heading.about}<p class="second">{heading.about}</p>{/if}
    {#if run.phase !== 'running'}{@render props.children?.()}{/if}
  {/if}
  {#if sites !== undefined}
    <SiteRows {run} />
    <span class="spoken" role="status">{result}</span>
  {:else if status?.state === 'planned'}
    {#snippet own()}{@render props.details?.(status.plan)}{/snippet}
    <PlanText planned={status} children={props.details && own} />
  {:else if status?.state === 'applied'}
    {#each status.report.lines as line, index (index)}<p>{line}</p>{/each}
  {:else if status?.state === 'running'}
    <Loading text={status.text || t('ui.many.state.running')} brief />
  {:else if status !== undefined && 'error' in status}
    <Notice tone="bad" word={t('ui.state.failed')} {...describeFailure(status.error, t)}>
      {#snippet actions()}<Button onclick={() => (attempts += 1)}>
          {t('ui.do.retry')}
        </Button>{/snippet}
    </Notice>
  {:else if props.isIncomplete !== true}
    <Loading text={t('ui.rules.planning')} brief />
  {/if}
</Dialog>
