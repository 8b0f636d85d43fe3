<!-- Gives this member of a closed pool another name. -->
<script lang="ts">
  import { rename } from '../../proto/actions/rename.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRouteAt, router } from '../lib/router.svelte.ts';
  import { target } from '../lib/target.ts';
  import { toasts } from '../lib/toasts.svelte.ts';

  const { site, onclose }: { site: string; onclose: () => void } = $props();
  const { t } = language;
  let typed = $state('');
  const name = $derived(typed.trim());

  function ondone({
    answer,
    isBack,
  }: {
    answer: { from: string; to: string };
    isBack: boolean;
  }): void {
    if (isBack) toasts.done(t('cli.say.renamed', { ...answer }));
    // The address of this page has the old name.
    router.visit(formatRouteAt(target && { site: answer.to }, { page: 'clusters', query: {} }));
  }
</script>

<ActionDialog action={rename(name)} isIncomplete={name === '' || name === site} {ondone} {onclose}>
  <label>
    <span class="second">{t('ui.site.rename.name')}</span>
    <input bind:value={typed} autocomplete="off" spellcheck="false" />
  </label>
</ActionDialog>

<style>
  label {
    display: grid;
    gap: 6px;
  }
</style>
