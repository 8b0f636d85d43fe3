<!-- Gives this member of a closed pool another name. -->
<script lang="ts">
  import Dialog from '../components/Dialog.svelte';
  import { getHost } from '../lib/context.ts';
  import type { Failure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { describeOrderFailure } from '../lib/order.ts';
  import { formatRouteAt, router } from '../lib/router.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import { target } from '../lib/target.ts';

  const { site, onclose }: { site: string; onclose: () => void } = $props();
  const { t } = language;
  const { daemon } = getHost();
  let typed = $state('');
  let busy = $state(false);
  let failure = $state.raw<Failure | undefined>();
  const name = $derived(typed.trim());

  async function rename(): Promise<void> {
    busy = true;
    try {
      const { from, to } = await daemon.renameSite({ name, dryRun: false });
      toasts.done(t('cli.say.renamed', { from, to }));
      onclose();
      // The address of this page has the old name.
      router.visit(formatRouteAt(target && { site: name }, { page: 'clusters', query: {} }));
    } catch (error) {
      failure = describeOrderFailure(error, t);
      busy = false;
    }
  }
</script>

<Dialog
  title={t('ui.site.rename.title', { site })}
  verb={t('ui.site.rename.do')}
  {busy}
  blocked={name === '' || name === site}
  onconfirm={() => void rename()}
  oncancel={onclose}
>
  <p>{t('cli.say.rename-effect')}</p>
  <label>
    <span class="second">{t('ui.site.rename.name')}</span>
    <input
      bind:value={typed}
      oninput={() => (failure = undefined)}
      autocomplete="off"
      spellcheck="false"
    />
  </label>
  {#if failure !== undefined}
    <p class="note" data-tone="bad" role="alert">{failure.text} {failure.remedy}</p>
  {/if}
</Dialog>

<style>
  label {
    display: grid;
    gap: 6px;
  }
</style>
