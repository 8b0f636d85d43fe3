<!-- The filter of a page: `/` focuses it, Escape empties it, typing is enough. Blanks of what was pasted do not count. -->
<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    value: string;
    label: string;
    onchange: (value: string) => void;
  }
  const { value, label, onchange }: Props = $props();
  const { t } = language;
  /** With the blanks that `value` lacks, because the next word may follow. */
  let typed = $state('');
</script>

<label class="filter">
  <Search size={14} />
  <span class="spoken">{label}</span>
  <input
    type="search"
    data-filter
    value={typed.trim() === value ? typed : value}
    placeholder={label}
    aria-keyshortcuts="/"
    spellcheck="false"
    autocomplete="off"
    oninput={(event) => {
      typed = event.currentTarget.value;
      onchange(typed.trim());
    }}
    onkeydown={(event) => {
      if (event.key !== 'Escape') return;
      event.stopPropagation();
      if (value === '') event.currentTarget.blur();
      else onchange((typed = ''));
    }}
  />
  {#if value === ''}<kbd title={t('ui.filter.key')} aria-hidden="true">/</kbd>{/if}
</label>

<style>
  .filter {
    position: relative;
    display: flex;
    flex: 1 1 180px;
    align-items: center;
    max-width: 280px;
  }
  .filter > :global(svg) {
    position: absolute;
    inset-inline-start: 10px;
    color: var(--text-quiet);
  }
  .filter input[type='search'] {
    width: 100%;
    padding-inline: 32px 28px;
    text-overflow: ellipsis;
  }
  .filter input[type='search']:not(:focus) {
    border-color: var(--line-box);
  }
  kbd {
    position: absolute;
    inset-inline-end: 6px;
    pointer-events: none;
  }
  /* A phone has no such key. */
  @media (width <= 520px) {
    kbd {
      display: none;
    }
  }
</style>
