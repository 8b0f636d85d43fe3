<!-- What the draft would change, and the buttons that apply or discard it. -->
<script lang="ts">
  import { obstacleLines, reachOf } from '../../proto/actions/obstacles.ts';
  import { replaceRules } from '../../proto/actions/rules.ts';
  import { amountsOf, problemLines } from '../../proto/actions/settings-effects.ts';
  import { fingerprint } from '../../proto/rules/pairing.ts';
  import { confirmationOf, planParts } from '../../proto/rules/plan-text.ts';
  import { directions } from '../../proto/rules/rules-text.ts';
  import { applyShown } from '../actions/sites.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import type { Tone } from '../components/tone.ts';
  import TypedConfirmation from '../components/TypedConfirmation.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import { watchChange } from '../settings/change-watch.svelte.ts';
  import { rulesDraft } from './draft.svelte.ts';
  import type { LivePreview } from './live-preview.svelte.ts';
  import type { Note } from './notes.ts';
  import PlanBar from './PlanBar.svelte';
  import PlanEffects from './PlanEffects.svelte';
  import { isIncomplete } from './sentence.ts';
  import { isManaging, shownSite } from '../manage/names.ts';

  interface Props {
    preview: LivePreview;
    notes: readonly Note[];
    changeCount: number;
    /** It stands below the rules, not beside them. */
    isBelow: boolean;
    /** Reads the rules in force again. */
    reload: () => Promise<void>;
  }
  const { preview, notes, changeCount, isBelow, reload }: Props = $props();
  const { daemon } = getHost();
  const { t } = language;
  /** The others stand at their rules. */
  const maxWarnings = 3;
  let isConfirmed = $state(false);
  let busy = $state(false);
  let list = $state<HTMLElement>();

  const { value, error } = $derived(preview.answer);
  const isCurrent = $derived(value?.text === rulesDraft.text && error === undefined);
  const isUnfinished = $derived(
    directions.some((direction) =>
      rulesDraft.rules?.[direction].some(
        (rule) => JSON.stringify(rule).includes('""') && isIncomplete(rule, direction, t),
      ),
    ),
  );
  /** The plan for an earlier text would read as the answer for this one. */
  const effects = $derived(isCurrent && !isUnfinished ? value?.effects : undefined);
  const confirmation = $derived.by(() => {
    if (effects === undefined) return undefined;
    const [before, after] = [rulesDraft.baseRules, rulesDraft.rules].map((rules) =>
      fingerprint([rules?.import, rules?.defaults]),
    );
    return confirmationOf(
      effects,
      { site: daemonState.state?.identity?.cluster ?? '', changesImport: before !== after },
      t,
    );
  });
  const isReady = $derived(
    effects !== undefined &&
      !rulesDraft.isOutdated &&
      !busy &&
      (confirmation === undefined || isConfirmed),
  );
  const warnings = $derived(
    notes
      .toSorted((a, b) => Number(b.sharesMore ?? false) - Number(a.sharesMore ?? false))
      .slice(0, maxWarnings)
      .map(({ rule, text }) =>
        rule === undefined
          ? text
          : t('ui.rules.warning.at', { direction: rule.direction, position: rule.index + 1, text }),
      ),
  );

  const heldBack = $derived(obstacleLines(reachOf(effects), daemonState.state, t));

  const sum = $derived.by((): { tone: Tone; text: string } => {
    if (error !== undefined) return { tone: 'unknown', text: t('ui.rules.plan.failed') };
    if (isUnfinished) return { tone: 'unknown', text: t('ui.rules.plan.unfinished') };
    if (!isCurrent) return { tone: 'busy', text: t('ui.rules.planning') };
    if (effects === undefined)
      return { tone: 'bad', text: t('ui.rules.plan.errors', { count: notes.length }) };
    const [first, ...rest] = planParts(effects, t);
    const count = notes.length + heldBack.length;
    const parts = [
      first?.title ??
        t(effects.unknownSites.length > 0 ? 'ui.rules.plan.none-known' : 'ui.rules.plan.none'),
      ...(rest.length > 0 ? [t('ui.rules.plan.other-effects', { count: rest.length })] : []),
      ...(count > 0 ? [t('ui.rules.plan.warnings', { count })] : []),
    ];
    return {
      tone: confirmation !== undefined || count > 0 ? 'warn' : 'good',
      text: parts.join(' · '),
    };
  });

  function show(): void {
    list?.parentElement?.scrollIntoView();
    list?.focus({ preventScroll: true });
  }

  async function apply(): Promise<void> {
    if (!isReady) return;
    const { base, text } = rulesDraft;
    busy = true;
    const shown = effects;
    const action = replaceRules(base?.version ?? '', text);
    const result = await applyShown(action, daemon, amountsOf({ losses: [], effects: shown }));
    const refusals =
      typeof result === 'string'
        ? [t(`action.${result}`)]
        : result && problemLines(result.problems, t);
    const isDone = refusals?.length === 0;
    if (isDone) watchChange(shown);
    else if (refusals !== undefined) toasts.failed(refusals.join(' '), '');
    await reload();
    // Otherwise more was typed meanwhile.
    if (isDone && rulesDraft.text === text) rulesDraft.discard();
    else if (isDone) rulesDraft.rebase();
    await preview.ask();
    busy = false;
  }
</script>

<Card
  title={t('ui.rules.plan.title')}
  hint={isManaging() ? t('ui.manage.at', { site: shownSite() }) : t('ui.rules.plan.hint')}
  divided
>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls) -->
  <div
    bind:this={list}
    class="effects"
    role="group"
    aria-label={t('ui.rules.plan.title')}
    aria-busy={!isCurrent}
    tabindex="0"
  >
    {#if error !== undefined}
      <div class="message quiet">
        <Failed what={t('ui.rules.what-plan')} {error} onretry={() => void preview.ask()} />
        <Loading text="" {error} brief />
      </div>
    {:else if isUnfinished}
      <p class="message quiet">{t('ui.rules.plan.unfinished')}</p>
    {:else if !isCurrent}
      <p class="message quiet">{t('ui.rules.planning')}</p>
    {:else if effects === undefined}
      <div class="message">
        <p class="quiet">{t('ui.rules.plan.invalid', { count: notes.length })}</p>
        {#each warnings as text, index (index)}<p class="small medium toned" data-tone="bad">
            {text}
          </p>{/each}
      </div>
    {:else if !rulesDraft.isEdited && effects.changes.length === 0}
      <p class="message quiet">{t('ui.rules.plan.untouched')}</p>
    {:else}
      <PlanEffects {effects} warnings={[...heldBack, ...warnings]} />
    {/if}
  </div>
  {#if rulesDraft.isEdited}
    <form
      onsubmit={(event) => {
        event.preventDefault();
        void apply();
      }}
    >
      {#if confirmation !== undefined}
        <!-- What was typed for one plan does not confirm another. -->
        {#key confirmation.label + rulesDraft.text}
          <div class="small">
            <TypedConfirmation
              expected={confirmation.word}
              label={confirmation.label}
              onchange={(is: boolean) => (isConfirmed = is)}
            />
          </div>
        {/key}
      {/if}
      <div class="row">
        <Button onclick={() => rulesDraft.discard()}>{t('ui.rules.discard')}</Button>
        <span class="end">
          <Button
            kind={confirmation === undefined ? 'main' : 'danger'}
            does="applyRules"
            disabled={!isReady}
            onclick={() => void apply()}
          >
            {t('ui.rules.apply', { count: changeCount })}
          </Button>
        </span>
      </div>
    </form>
  {/if}
</Card>
{#if isBelow && rulesDraft.isEdited}<PlanBar {...sum} onshow={show} />{/if}

<style>
  .effects {
    --plan-inset: var(--space-4);
    flex: 1;
    min-height: 0;
    overflow-y: auto;
    outline-offset: -2px;
  }
  .message {
    display: grid;
    gap: var(--space-2);
    padding: 14px var(--space-4);
  }
  form {
    display: grid;
    gap: var(--space-3);
    padding: 14px var(--space-4) var(--space-4);
    border-top: 1px solid var(--line);
    background: var(--surface-sunken);
  }
</style>
