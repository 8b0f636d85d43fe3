<script lang="ts">
  import Copy from '@lucide/svelte/icons/copy';
  import Button from '../components/Button.svelte';
  import { copyText } from '../lib/copy-text.ts';
  import { language } from '../lib/language.svelte.ts';
  import { toCommands } from './command-line.ts';
  import { draft } from './draft.svelte.ts';
  import { start } from './start.svelte.ts';

  const { kind = 'plain' }: { kind?: 'plain' | 'quiet' } = $props();
  const { t } = language;

  function copy(): void {
    const { values, code, addsSyncers } = draft;
    void copyText(
      toCommands({ values, code, addsSyncers, isCodeUsed: code === start.usedCode }, t),
      t,
    );
  }
</script>

<Button {kind} icon={Copy} onclick={copy}>{t('ui.wizard.command.copy')}</Button>
