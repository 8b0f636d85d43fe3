<!-- The rules as sentences or as YAML, with the plan of the draft beside them. -->
<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import { lockedText } from '../../proto/actions/rules.ts';
  import { directions } from '../../proto/rules/rules-text.ts';
  import Button from '../components/Button.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import Segmented from '../components/Segmented.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import { changeWatch } from '../settings/change-watch.svelte.ts';
  import { countChanges } from './changes.ts';
  import { rulesDraft } from './draft.svelte.ts';
  import { LivePreview } from './live-preview.svelte.ts';
  import { collectNotes } from './notes.ts';
  import { draftOfferedRules } from './offered-rules.svelte.ts';
  import PlanCard from './PlanCard.svelte';
  import RuleList from './RuleList.svelte';
  import YamlEditor from './YamlEditor.svelte';

  const { daemon } = getHost();
  const { t } = language;
  const inForce = new Resource(() => daemon.rules({}));
  const preview = new LivePreview(daemon);
  /** A change of the rules elsewhere need not change the state of this daemon. */
  const rereadMs = 5_000;
  /** Then the plan stands below the rules, and only the page scrolls. */
  const narrow = new MediaQuery('width < 900px');

  async function reload(): Promise<void> {
    await inForce.refresh();
    if (inForce.value !== undefined) rulesDraft.receive(inForce.value);
  }
  $effect(() => {
    dependOn(
      changeWatch.made,
      daemonState.connection.state,
      Math.floor(daemonState.heardMs / rereadMs),
      daemonState.pulse,
    );
    untrack(() => void reload());
  });
  $effect(() => {
    dependOn(daemonState.pulse, daemonState.connection.state);
    if (rulesDraft.present !== undefined) preview.follow(rulesDraft.text);
  });
  onDestroy(() => preview.stop());

  const tab = $derived(router.get('tab') === 'yaml' ? 'yaml' : 'sentences');
  const lockedBy = $derived(rulesDraft.present?.lockedBy ?? '');
  const mayEdit = $derived(access.may('applyRules') && lockedBy === '');
  draftOfferedRules(
    () =>
      mayEdit &&
      inForce.value !== undefined &&
      inForce.value.version === rulesDraft.present?.version,
  );
  const answer = $derived(preview.answer.value);
  const notes = $derived(answer === undefined ? [] : collectNotes(answer.text, answer, t));
  /** Counts and notes belong to positions, which mean something else in another text. */
  const isCurrent = $derived(answer?.text === rulesDraft.text);
  const changeCount = $derived.by(() => {
    const { baseRules, rules, isEdited } = rulesDraft;
    return isEdited && baseRules && rules ? countChanges(baseRules, rules) : 0;
  });
  const headline = $derived.by(() => {
    const { present, rules, isEdited } = rulesDraft;
    if (isEdited) return t('ui.rules.headline-draft', { count: changeCount });
    if (present === undefined || rules === undefined) return t('ui.rules.title');
    return t('ui.rules.headline', { count: rules.export.length + rules.import.length });
  });
</script>

<Page title={t('ui.rules.title')} {headline} fill={!narrow.current}>
  {#snippet sentence()}
    {t('ui.rules.about')}
    {#if rulesDraft.present?.shared === true}
      {t('ui.rules.shared', { site: daemonState.state?.identity?.cluster ?? '' })}
    {/if}
  {/snippet}
  {#snippet actions()}
    <Segmented
      label={t('ui.rules.view')}
      value={tab}
      options={[
        { value: 'sentences', text: t('ui.rules.sentences') },
        { value: 'yaml', text: 'YAML' },
      ]}
      onchange={(value: string) => router.refine({ tab: value === 'yaml' ? value : '' })}
    />
  {/snippet}

  {#if inForce.error !== undefined}
    <Failed
      what={t('ui.rules.what')}
      error={inForce.error}
      shownSinceMs={inForce.loadedMs}
      onretry={() => void reload()}
    />
  {/if}
  {#if lockedBy !== ''}
    <Notice tone="off" word={t('ui.state.info')} text={lockedText(lockedBy, t)} />
  {/if}
  {#if rulesDraft.isOutdated}
    <Notice
      tone="warn"
      word={t('ui.state.warning')}
      text={t('ui.rules.conflict')}
      remedy={t('ui.rules.conflict-remedy')}
    >
      {#snippet actions()}
        <Button onclick={() => rulesDraft.discard()}>{t('ui.rules.conflict-discard')}</Button>
        <Button onclick={() => rulesDraft.rebase()}>{t('ui.rules.conflict-keep')}</Button>
      {/snippet}
    </Notice>
  {/if}
  {#if rulesDraft.present === undefined}
    <p class="quiet"><Loading text={t('ui.rules.loading')} error={inForce.error} /></p>
  {:else}
    <div class="split" class:narrow={narrow.current}>
      {#if tab === 'yaml'}
        <YamlEditor {notes} {mayEdit} {isCurrent} grows={narrow.current} />
      {:else}
        <!-- svelte-ignore a11y_no_noninteractive_tabindex (it scrolls) -->
        <div
          class="lists"
          role="group"
          aria-label={t('ui.rules.title')}
          tabindex={mayEdit ? undefined : 0}
        >
          {#if rulesDraft.rules === undefined}
            <Notice tone="bad" word={t('ui.state.error')} text={t('ui.rules.unreadable')}>
              {#snippet actions()}
                <Button onclick={() => router.refine({ tab: 'yaml' })}>
                  {t('ui.rules.open-yaml')}
                </Button>
              {/snippet}
            </Notice>
          {:else}
            {#each directions as direction (direction)}
              <RuleList
                {direction}
                {mayEdit}
                uses={isCurrent ? answer?.effects?.[`${direction}Uses`] : undefined}
                notes={isCurrent ? notes : []}
                names={answer?.names ?? []}
              />
            {/each}
          {/if}
        </div>
      {/if}
      <PlanCard {preview} {notes} {changeCount} {reload} isBelow={narrow.current} />
    </div>
  {/if}
</Page>

<style>
  .split {
    display: grid;
    flex: 1;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr) clamp(340px, 38.6%, 480px);
    gap: var(--space-4);
    min-height: 420px;
  }
  .lists {
    display: flex;
    flex-direction: column;
    gap: var(--space-4);
    overflow-y: auto;
  }
  .narrow {
    display: flex;
    flex: none;
    flex-direction: column;
    min-height: 0;
  }
  .narrow .lists {
    overflow-y: visible;
  }
</style>
