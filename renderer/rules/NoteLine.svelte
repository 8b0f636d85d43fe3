<!-- An error or a warning about a draft, with the correction if there is one. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import Button from '../components/Button.svelte';
  import Sign from '../components/Sign.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { rulesDraft } from './draft.svelte.ts';
  import type { Note } from './notes.ts';

  interface Props {
    note: Note;
    mayEdit: boolean;
    isOutdated?: boolean;
    /** Stands before the text. */
    children?: Snippet;
  }
  const { note, mayEdit, isOutdated = false, children }: Props = $props();
  const { t } = language;
</script>

<div class="note row small medium" data-tone={note.tone}>
  <Sign tone={note.tone} size={14} />
  {@render children?.()}
  <p>{note.text}</p>
  {#if note.fix !== undefined && mayEdit}
    {@const { value, edit } = note.fix}
    <Button size="low" disabled={isOutdated} onclick={() => rulesDraft.edit(edit)}>
      {t('ui.rules.use', { value })}
    </Button>
  {/if}
</div>

<style>
  .note {
    min-height: 36px;
    padding: 5px 5px 5px 10px;
  }
  p {
    flex: 1;
  }
</style>
