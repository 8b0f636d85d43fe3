<!-- A field for one key of the configuration, with its description, source and problems. -->
<script lang="ts">
  import type { ConfigEntry, ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { MessageKey } from '../../proto/translate.ts';
  import { language } from '../lib/language.svelte.ts';
  import { isPreset, kindOf, toText } from './keys.ts';
  import { describeProblem } from './problem.ts';

  interface Props {
    entry: ConfigEntry;
    /** The reader may not change it. */
    readonly: boolean;
    /** The content of the field; undefined: what is in force. */
    draft: string | undefined;
    unreadable: boolean;
    problems: readonly ConfigProblem[];
    onwrite: (text: string) => void;
  }
  const { entry, readonly, draft, unreadable, problems, onwrite }: Props = $props();
  const { t } = language;
  const id = $props.id();
  const examples: Readonly<Record<string, string>> = {
    'rules.import': "- match: { service: 'lab-*' }\n  action: exclude",
    'rules.export': "- match: { service: 'lab-*' }\n  action: exclude",
  };

  const kind = $derived(kindOf(entry));
  const text = $derived(draft ?? toText(kind, entry.valueJson));
  // A registry driver brings the texts of its own options.
  const about = $derived(
    entry.about[language.locale] ?? entry.about.en ?? t(`config.about.${entry.key}` as MessageKey),
  );
  const hidden = $derived(entry.valueJson === '"(hidden)"');
  const said = $derived(
    unreadable
      ? [{ text: unreadableText(), remedy: '' }]
      : problems.map((problem) => describeProblem(problem, t)),
  );
  function unreadableText(): string {
    if (kind.kind !== 'number') return t('ui.settings.unreadable');
    return t('ui.wizard.wrong', { value: text, expected: t('config.expects.number') });
  }
  let field = $state<HTMLElement>();
  // Below a field at the end of the window, the error would be behind the bar with the buttons.
  $effect(() => {
    if (said.length > 0 && field?.contains(document.activeElement) === true) {
      field.scrollIntoView({ block: 'nearest' });
    }
  });
  const lines = $derived(Math.min(12, Math.max(2, text.split('\n').length + 1)));
  const common = $derived({
    id,
    disabled: entry.locked || readonly,
    'aria-describedby': `${id}-about ${id}-said`,
    'aria-invalid': said.length > 0,
  });
</script>

<div class="field" class:changed={draft !== undefined} bind:this={field}>
  <div class="name">
    <label for={id}>{about.startsWith('%') ? entry.key : about}</label>
    <code class="quiet">{entry.key}</code>
  </div>
  <div class="value">
    {#if kind.kind === 'boolean'}
      <input
        type="checkbox"
        {...common}
        checked={text === 'true'}
        onchange={(event) => onwrite(String(event.currentTarget.checked))}
      />
    {:else if kind.kind === 'choice'}
      <select {...common} value={text} onchange={(event) => onwrite(event.currentTarget.value)}>
        {#each kind.words as word (word)}<option value={word}>{word}</option>{/each}
      </select>
    {:else if kind.kind === 'list' || kind.kind === 'structure' || kind.kind === 'secrets'}
      <textarea
        {...common}
        rows={lines}
        value={text}
        spellcheck="false"
        placeholder={hidden
          ? t('ui.settings.hidden')
          : (examples[entry.key] ?? t('ui.settings.one-a-line'))}
        oninput={(event) => onwrite(event.currentTarget.value)}></textarea>
    {:else}
      <input
        type={kind.kind === 'secret' ? 'password' : 'text'}
        inputmode={kind.kind === 'number' ? 'decimal' : 'text'}
        {...common}
        value={text}
        autocomplete="off"
        spellcheck="false"
        placeholder={hidden ? t('ui.settings.hidden') : t('ui.settings.not-set')}
        oninput={(event) => onwrite(event.currentTarget.value)}
      />
    {/if}
    {#if entry.key === 'rules.absence'}
      <p class="about quiet">{t('ui.settings.absence')}</p>
    {/if}
    {#if entry.effective !== undefined}
      <p class="about quiet">{t('ui.settings.loopback-only', { address: entry.effective })}</p>
    {/if}
    <!-- Defaults are locked if there is no configuration file. The page says so once, not in every field. -->
    {#if !isPreset(entry) || (draft !== undefined && !entry.live)}
      <p class="about quiet" id={`${id}-about`}>
        {#if entry.source === 'site'}
          {t('config.source.site')}
        {:else if !isPreset(entry)}
          {entry.locked ? t('ui.settings.locked', { source: entry.source }) : entry.source}
        {/if}
        {#if draft !== undefined && !entry.live}{t('ui.settings.restart')}{/if}
      </p>
    {/if}
    <div id={`${id}-said`} aria-live="polite">
      {#each said as one, index (index)}
        <p class="wrong">{one.text} <span>{one.remedy}</span></p>
      {/each}
    </div>
  </div>
</div>

<style>
  .field {
    display: grid;
    grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    gap: var(--space-1) var(--space-4);
    padding: var(--space-2) var(--space-2);
    border-bottom: 1px solid var(--line);
    border-inline-start: 3px solid transparent;
    scroll-margin-block-end: 56px;
  }
  .changed {
    border-inline-start-color: var(--accent);
    background: var(--surface-raised);
  }
  .name {
    display: flex;
    flex-direction: column;
  }
  input:not([type='checkbox']),
  textarea {
    width: 100%;
    resize: vertical;
  }
  .about {
    font-size: var(--size-small);
    overflow-wrap: anywhere;
  }
  .wrong {
    color: var(--state-bad);
    overflow-wrap: anywhere;
  }
  .wrong span {
    color: var(--text);
  }
  [aria-invalid='true'] {
    border-color: var(--state-bad) !important;
  }
  @media (width <= 520px) {
    .field {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
