<!-- One value in the sentence of a rule. A click opens the names to choose from. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Combobox from '../components/Combobox.svelte';
  import Popover from '../components/Popover.svelte';
  import Sign from '../components/Sign.svelte';
  import { language } from '../lib/language.svelte.ts';
  import type { Slot } from './sentence.ts';

  interface Props {
    value: Slot;
    look?: 'new' | 'wrong' | undefined;
    /** Without it, the value is only shown. */
    editing?:
      | {
          isOpen: boolean;
          typed: string;
          options: () => readonly { value: string; hint?: string }[];
          onopen: () => void;
          onclose: () => void;
          onchoose: (text: string) => void;
          onremove: () => void;
        }
      | undefined;
  }
  const { value, look, editing }: Props = $props();
  const { t } = language;
  let button = $state<HTMLElement>();
  const name = $derived(t('ui.rules.field', { field: value.field }));
  const help = $derived(
    t('ui.rules.help', {
      field:
        value.path[0] === 'rename' ? 'rename' : value.path[0] === 'except' ? 'name' : value.field,
    }),
  );
</script>

{#snippet content()}
  {#if look === 'wrong'}<Sign tone="warn" size={12} />{/if}
  {#if value.label !== ''}<span class="label">{value.label}</span>{/if}
  <bdi class="truncate" title={value.text}>{value.text || t('ui.rules.choose')}</bdi>
{/snippet}

{#if editing === undefined}
  <span class={['chip', look]}>{@render content()}</span>
{:else}
  <button
    type="button"
    bind:this={button}
    class={['chip', value.text === '' ? 'blank' : look]}
    data-slot={value.path.join('.')}
    aria-haspopup="dialog"
    aria-expanded={editing.isOpen}
    onclick={editing.onopen}
  >
    {@render content()}
  </button>
  {#if editing.isOpen && button !== undefined}
    <Popover anchor={button} label={name} onclose={editing.onclose}>
      <div
        class="editor"
        onfocusin={({ target }) => target instanceof HTMLInputElement && target.select()}
      >
        <p class="small quiet">{help}</p>
        <div class="row">
          <Combobox
            label={name}
            value={editing.typed}
            options={editing.options()}
            onchoose={editing.onchoose}
          />
          {#if value.field === 'environment'}
            <Button onclick={() => editing.onchoose('')}>{t('ui.rules.none')}</Button>
          {/if}
          <Button kind="quiet" onclick={editing.onremove}>{t('ui.rules.remove')}</Button>
        </div>
      </div>
    </Popover>
  {/if}
{/if}

<style>
  .chip {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    max-width: 100%;
    height: 26px;
    padding: 0 var(--space-2);
    border: 1px solid var(--line-box);
    border-radius: var(--radius-small);
    background: var(--surface-sunken);
    color: var(--text);
    font-weight: 500;
  }
  button {
    cursor: pointer;
  }
  button:hover,
  button[aria-expanded='true'] {
    border-color: var(--line-strong);
  }
  .label {
    flex: none;
    color: var(--text-quiet);
    font-weight: 400;
  }
  .new,
  .blank {
    border-color: var(--accent-line);
    background: var(--accent-soft);
    color: var(--accent);
  }
  .blank {
    border: 1px dashed var(--accent);
  }
  .wrong {
    border: 1px dashed var(--state-warn);
    background: var(--state-warn-soft);
    color: var(--state-warn);
  }
  .editor {
    display: grid;
    gap: var(--space-2);
    width: 340px;
    max-width: calc(100vw - 32px);
    padding: var(--space-3);
  }
  .editor :global(input) {
    flex: 1;
    min-width: 0;
  }
</style>
