<!-- The path of a file or directory on the daemon's machine. Only the desktop program can offer a dialog for it. -->
<script lang="ts">
  import FolderOpen from '@lucide/svelte/icons/folder-open';
  import type { HTMLInputAttributes } from 'svelte/elements';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import Button from '../components/Button.svelte';

  interface Props extends Omit<HTMLInputAttributes, 'onchange' | 'value'> {
    /** Names the button for screen readers. The field itself needs a label from outside. */
    label: string;
    value: string;
    kind?: 'file' | 'directory';
    onchange: (path: string) => void;
  }
  const { label, value, kind = 'file', onchange, ...attributes }: Props = $props();
  const { t } = language;
  const { desktop } = getHost();

  async function choose(): Promise<void> {
    try {
      const chosen = await desktop?.choosePath({ kind, current: value });
      if (chosen !== undefined && chosen.path !== '') onchange(chosen.path);
    } catch (error) {
      noteFailure(error, t);
    }
  }
</script>

<div class="row">
  <input
    type="text"
    autocomplete="off"
    spellcheck="false"
    placeholder={t(desktop === undefined ? 'ui.settings.remote-path' : 'ui.settings.not-set')}
    {...attributes}
    {value}
    oninput={(event) => onchange(event.currentTarget.value)}
  />
  {#if desktop !== undefined && attributes.disabled !== true}
    <Button icon={FolderOpen} onclick={() => void choose()}>
      {t('ui.settings.choose')}<span class="spoken">{label}</span>
    </Button>
  {/if}
</div>

<style>
  input {
    flex: 1;
    width: 0;
  }
</style>
