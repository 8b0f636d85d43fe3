<!-- Accepts this machine as the site, or another registry. Shows the consequence first. -->
<script lang="ts">
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';

  const { onclose }: { onclose: () => void } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const plan = new Resource(() => daemon.accept({ dryRun: true }));
  void plan.refresh();

  const effectOf = ({ site = '', registry = '' }, done: 'yes' | 'no'): string =>
    [
      ...(site === '' ? [] : [t('cli.say.accept-site', { site, done })]),
      ...(registry === '' ? [] : [t('cli.say.accept-registry', { registry, done })]),
    ].join(' ');
  const effect = $derived(effectOf(plan.value ?? {}, 'no'));

  function accept(): void {
    void carryOut(
      daemon.accept({ dryRun: false }),
      t,
      (accepted) => effectOf(accepted, 'yes') || t('cli.say.accept-nothing'),
    );
    onclose();
  }
</script>

<Dialog
  title={t('ui.overview.accept-title')}
  verb={t('health.action.accept')}
  danger
  blocked={effect === ''}
  onconfirm={accept}
  oncancel={onclose}
>
  {#if plan.error !== undefined}
    <Failed
      inDialog
      what={t('ui.page.settings')}
      error={plan.error}
      onretry={() => void plan.refresh()}
    />
  {:else if plan.value === undefined}
    <Loading text={t('ui.settings.checking')} brief />
  {:else}
    <p>{effect || t('cli.say.accept-nothing')}</p>
  {/if}
</Dialog>
