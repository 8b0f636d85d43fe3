<!-- What happens to the copies of a silent site, and after how long they are removed. -->
<script lang="ts">
  import Choice from '../components/Choice.svelte';
  import { language } from '../lib/language.svelte.ts';
  import {
    hasDuration,
    readAbsence,
    units,
    writeAbsence,
    type Absence,
    type Unit,
  } from './absence.ts';
  import { unitLabel } from './value-words.ts';

  interface Props {
    options: readonly { readonly value: string; readonly text: string }[];
    text: string;
    onwrite: (text: string) => void;
    id: string;
    disabled: boolean;
  }
  const { options, text, onwrite, ...attributes }: Props = $props();
  const { t } = language;
  /** The text has no unit while the amount is empty. */
  let lastUnit = $state<Unit>('m');
  const absence = $derived(readAbsence(text));
  const unit = $derived(absence.unit ?? lastUnit);

  function change(changes: Partial<Absence>): void {
    lastUnit = changes.unit ?? unit;
    onwrite(writeAbsence({ ...absence, unit: lastUnit, ...changes }));
  }

  function choose(kind: string): void {
    change(
      kind === 'grace' && absence.amount === '' ? { kind, amount: '10', unit: 'm' } : { kind },
    );
  }
</script>

<Choice {...attributes} value={absence.kind} {options} onchange={choose} />
{#if hasDuration(absence.kind)}
  <div class="row">
    <label class="row second">
      {t('ui.settings.remove-after')}
      <input
        class="num"
        inputmode="decimal"
        value={absence.amount}
        disabled={attributes.disabled}
        placeholder={absence.kind === 'quarantine' ? t('ui.settings.never') : ''}
        oninput={(event) => change({ amount: event.currentTarget.value.replace(/[^\d.]/g, '') })}
      />
    </label>
    <Choice
      aria-label={t('ui.settings.time-unit')}
      value={unit}
      disabled={attributes.disabled}
      options={units.map((value) => ({ value, text: unitLabel(value, t) }))}
      onchange={(unit: Unit) => change({ unit })}
    />
  </div>
{/if}

<style>
  div {
    margin-top: var(--space-1);
  }
  input {
    width: 72px;
    text-align: end;
  }
</style>
