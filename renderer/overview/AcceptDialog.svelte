<!-- Accepts this machine as the site, another registry, or the new key of `peer`. Shows the consequence first. -->
<script lang="ts">
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';

  const { peer, onclose }: { peer: string | undefined; onclose: () => void } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const plan = new Resource(() => daemon.accept({ dryRun: true, peer }));
  void plan.refresh();

  const effectOf = ({ site = '', registry = '', peer: other = '' }, done: 'yes' | 'no'): string =>
    [
      ...(site === '' ? [] : [t('cli.say.accept-site', { site, done })]),
      ...(registry === '' ? [] : [t('cli.say.accept-registry', { registry, done })]),
      ...(other === '' ? [] : [t('cli.say.accept-key', { peer: other, done })]),
    ].join(' ');
  const effect = $derived(effectOf(plan.value ?? {}, 'no'));

  function accept(): void {
    void carryOut(
      daemon.accept({ dryRun: false, peer }),
      t,
      (accepted) => effectOf(accepted, 'yes') || t('cli.say.accept-nothing'),
    );
    onclose();
  }
</script>

<Dialog
  title={peer === undefined
    ? t('ui.overview.accept-title')
    : t('ui.overview.accept-key-title', { peer })}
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
