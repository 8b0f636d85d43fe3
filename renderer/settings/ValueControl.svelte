<!-- The control that suits a key: a switch, a choice, a number with its unit, a file, a list, YAML or a text. -->
<script lang="ts">
  import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
  import Choice from '../components/Choice.svelte';
  import FileField from './FileField.svelte';
  import Switch from '../components/Switch.svelte';
  import { language } from '../lib/language.svelte.ts';
  import AbsenceControl from './AbsenceControl.svelte';
  import { hiddenJson, kindOf, toText } from './keys.ts';
  import { labelOf } from './layout.ts';
  import { choiceLabel, unitLabel } from './value-words.ts';

  interface Props {
    entry: ConfigEntry;
    text: string;
    /** The field has a draft. */
    changed: boolean;
    onwrite: (text: string) => void;
    id: string;
    disabled: boolean;
    'aria-describedby': string;
    'aria-invalid': boolean;
  }
  const { entry, text, changed, onwrite, ...attributes }: Props = $props();
  const { t } = language;
  const examples: Readonly<Record<string, string>> = {
    'registry.options': 'requestTimeoutMs: 10000',
    'peers.static': '- cluster: shanghai\n  address: 10.20.0.11:30191',
    'notify.receivers': '- url: https://chat.example.com/hook\n  form: slack',
    objectives: 'shanghai: 99% within 1s over 30d',
  };
  const maxRows = 12;

  const field = $derived(kindOf(entry));
  const options = $derived(
    field.choices.map((value) => ({ value, text: choiceLabel(entry.key, value, t) })),
  );
  const isLong = $derived(field.type === 'list' || field.type === 'structure');
  const placeholder = $derived.by(() => {
    if (entry.valueJson === hiddenJson && !changed) return t('ui.settings.secret-set');
    if (isLong) return examples[entry.key] ?? t('ui.settings.one-a-line');
    return toText(field, field.defaultJson) || t('ui.settings.not-set');
  });
  const typed = $derived({
    ...attributes,
    value: text,
    placeholder,
    spellcheck: false,
    oninput: ({ currentTarget }: { currentTarget: { value: string } }) =>
      onwrite(currentTarget.value),
  });
</script>

{#if field.type === 'boolean'}
  <Switch
    {...attributes}
    checked={text === 'true'}
    onchange={(on: boolean) => onwrite(String(on))}
  />
{:else if field.type === 'absence'}
  <AbsenceControl {...attributes} {options} {text} {onwrite} />
{:else if options.length > 0}
  {@const isOther = field.open && !field.choices.includes(text)}
  <Choice
    {...attributes}
    value={isOther ? '' : text}
    options={field.open ? [...options, { value: '', text: t('ui.settings.other') }] : options}
    onchange={onwrite}
  />
  {#if isOther}
    <input
      class="other"
      {...typed}
      id="{attributes.id}-other"
      aria-label={t('ui.settings.other-value')}
      placeholder={t('ui.settings.other-value')}
    />
  {/if}
{:else if field.type === 'file' || field.type === 'directory'}
  <FileField
    {...attributes}
    label={labelOf(entry.key, t)}
    kind={field.type}
    value={text}
    onchange={onwrite}
  />
{:else if isLong}
  <textarea
    {...typed}
    class:list={field.type === 'list'}
    rows={Math.min(maxRows, (text || placeholder).split('\n').length)}></textarea>
{:else if field.type === 'number'}
  <div class="row">
    <input class="number num" autocomplete="off" {...typed} />
    <span class="quiet">{unitLabel(field.unit, t)}</span>
  </div>
{:else}
  <input type={field.secret ? 'password' : 'text'} autocomplete="off" {...typed} />
{/if}

<style>
  textarea {
    padding-block: 5px;
    resize: vertical;
  }
  textarea.list {
    padding-block: var(--space-1);
    font: inherit;
  }
  textarea[aria-invalid='true'] {
    border-color: var(--state-bad);
  }
  .number {
    width: 112px;
    text-align: end;
  }
  .other {
    margin-top: var(--space-1);
  }
</style>
