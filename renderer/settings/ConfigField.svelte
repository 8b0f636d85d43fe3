<!-- One key of the configuration: its control, where its value comes from, and what is wrong with it. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import Lock from '@lucide/svelte/icons/lock';
  import type { ConfigEntry, ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
  import { needsNotice } from '../../proto/text/quantity.ts';
  import {
    addressesKey,
    parseRegistryAddress,
    unusedParameters,
  } from '../../proto/text/registry-address.ts';
  import Button from '../components/Button.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { draftsOf } from './drafts.svelte.ts';
  import { isDefault, kindOf, toText } from './keys.ts';
  import { isPreset } from '../../proto/setup/presets.ts';
  import { helpOf, labelOf } from './layout.ts';
  import { otherPageOf } from './other-pages.ts';
  import { describeAnswer, describeUnreadable } from './problem.ts';
  import SettingRow from './SettingRow.svelte';
  import { valueWords } from './value-words.ts';
  import ValueControl from './ValueControl.svelte';

  const { entry, problems }: { entry: ConfigEntry; problems: readonly ConfigProblem[] } = $props();
  const { t } = language;
  const drafts = draftsOf(getHost().daemon);

  const field = $derived(kindOf(entry));
  const label = $derived(labelOf(entry.key, t));
  const draft = $derived(drafts.all.get(entry.key));
  const text = $derived(draft?.text ?? toText(field, entry.valueJson));
  const disabled = $derived(entry.locked || !access.may('applyConfig'));
  const otherPage = $derived(otherPageOf(entry, t));
  const unused = $derived(
    entry.key === addressesKey ? unusedParameters(parseRegistryAddress(text)) : undefined,
  );
  const errors = $derived(
    draft !== undefined && 'unreadable' in draft.meaning
      ? [{ text: describeUnreadable(field, t), remedy: '' }]
      : problems.map((problem) => describeAnswer(problem, entry.key, t)),
  );
  /** A single change is applied without a review, so the field says what it has understood. */
  const meantJson = $derived(
    field.type === 'number' && errors.length === 0 && needsNotice(text)
      ? drafts.changes.find(({ key }) => key === entry.key)?.valueJson
      : undefined,
  );

  let errorList = $state<HTMLElement>();
  const row = $derived(errorList?.closest<HTMLElement>('[data-key]'));
  // Below a field at the end of the window, the error would be behind the bar with the buttons.
  $effect(() => {
    if (errors.length > 0 && row?.contains(document.activeElement) === true) {
      row.scrollIntoView({ block: 'nearest' });
    }
  });

  /** Undoes the draft, or else drafts the default. The button may disappear, so the focus goes to the control. */
  function goBack(): void {
    if (draft === undefined) drafts.reset(entry);
    else drafts.undo(entry.key);
    row?.querySelector<HTMLElement>('input, select, textarea')?.focus();
  }

  function backLabel(): string {
    if (draft !== undefined) return t('ui.settings.undo');
    if (field.secret) return t('ui.settings.remove');
    const hasDefault = toText(field, field.defaultJson) !== '';
    if (!hasDefault) return t('ui.settings.reset');
    return t('ui.settings.reset-to', { value: valueWords(entry, field.defaultJson ?? 'null', t) });
  }
</script>

<SettingRow
  {label}
  help={entry.about[language.locale] ?? entry.about.en ?? helpOf(entry.key, t)}
  key={entry.key}
  changed={draft !== undefined}
  sought={router.get('key') === entry.key}
>
  {#snippet children(attributes)}
    {#if otherPage === undefined}
      <ValueControl
        {...attributes}
        {entry}
        {text}
        {disabled}
        changed={draft !== undefined}
        aria-invalid={errors.length > 0}
        onwrite={(written: string) => drafts.write(entry, written)}
      />
    {:else}
      <div class="elsewhere">
        <output {...attributes}>{otherPage.value}</output>
        <Button href={formatRoute({ page: otherPage.page, query: {} })} iconAfter={ArrowRight}>
          {otherPage.action}
        </Button>
      </div>
    {/if}
  {/snippet}
  {#snippet notes()}
    <div aria-live="polite" bind:this={errorList}>
      {#each errors as error, index (index)}
        <p class="note" data-tone="bad">{error.text} {error.remedy}</p>
      {/each}
      {#if meantJson !== undefined}
        <p class="quiet">{t('ui.settings.read-as', { value: valueWords(entry, meantJson, t) })}</p>
      {/if}
    </div>
    {#if unused !== undefined}
      <p class="quiet">{t('notices.config.unused-parameters', unused)}</p>
    {/if}
    {#if entry.effective !== undefined && entry.key === 'clusterName'}
      <p class="quiet">{t('ui.settings.member-name', { site: entry.effective })}</p>
    {:else if entry.effective !== undefined}
      <p class="quiet">{t('ui.settings.loopback-only', { address: entry.effective })}</p>
    {/if}
    {#if entry.localOnly !== undefined}
      <p class="row tight quiet">
        <Lock size={12} />{t('ui.settings.local-only', { why: entry.localOnly })}
      </p>
    {:else if entry.source === 'site'}
      <p class="quiet">{t('ui.settings.of-site')}</p>
    {:else if entry.locked && !isPreset(entry)}
      <!-- Without a file, defaults are locked too. The page says so once. -->
      <p class="row tight quiet">
        <Lock size={12} />{t('ui.settings.locked', { source: entry.source })}
      </p>
    {/if}
    {#if !disabled && otherPage === undefined && (draft !== undefined || !isDefault(entry))}
      <div class="row">
        {#if draft !== undefined && !entry.live}
          <span class="tag">{t('ui.settings.needs-a-restart')}</span>
        {/if}
        <button type="button" class="truncate" onclick={goBack}>{backLabel()}</button>
      </div>
    {/if}
  {/snippet}
</SettingRow>

<style>
  .elsewhere {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-2);
  }
  button {
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    cursor: pointer;
  }
  button:hover {
    text-decoration: underline;
  }
</style>
