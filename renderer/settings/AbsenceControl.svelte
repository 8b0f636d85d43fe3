<!-- What happens to the copies of a silent site, and after how long they are removed. -->
<script lang="ts">
  import Choice from '../components/Choice.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { absenceOf } from './keys.ts';

  interface Props {
    options: readonly { readonly value: string; readonly text: string }[];
    text: string;
    onwrite: (text: string) => void;
    id: string;
    disabled: boolean;
    'aria-describedby': string;
    'aria-invalid': boolean;
  }
  const { options, text, onwrite, id, 'aria-invalid': isInvalid, ...attributes }: Props = $props();
  const { t } = language;
  const { kind, duration } = $derived(absenceOf(text));

  const hasDuration = (of: string): boolean => of === 'grace' || of === 'quarantine';
  const write = (of: string, typed: string): void => onwrite(typed === '' ? of : `${of} ${typed}`);

  function choose(chosen: string): void {
    if (chosen === 'grace') write(chosen, duration || '10m');
    else write(chosen, hasDuration(chosen) ? duration : '');
  }
</script>

<Choice {id} {...attributes} value={kind} {options} onchange={choose} />
{#if hasDuration(kind)}
  <label class="row second">
    {t('ui.settings.remove-after')}
    <input
      {...attributes}
      aria-invalid={isInvalid}
      autocomplete="off"
      spellcheck="false"
      value={duration}
      placeholder={kind === 'quarantine' ? t('ui.settings.never') : '10m'}
      oninput={(event) => write(kind, event.currentTarget.value)}
    />
  </label>
{/if}

<style>
  label {
    margin-top: var(--space-1);
  }
  input {
    width: 112px;
  }
</style>
