<!-- Requests, cancels, allows or revokes the calls with one site. The daemon only applies the plan that is shown. -->
<script lang="ts">
  import { changeCalls, type End } from '../../proto/actions/calls.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import { watchChange } from '../settings/change-watch.svelte.ts';
  import type { CallsAction } from './view.ts';
  import Switch from '../components/Switch.svelte';
  import { daemonAt } from '../lib/host.ts';
  import { managedSites } from '../lib/managed-sites.svelte.ts';
  import { ownSite, shownSite } from '../manage/names.ts';
  import AllowAll from './AllowAll.svelte';
  import PlanDetails from './PlanDetails.svelte';

  interface Props {
    action: CallsAction;
    site: string;
    ondone: () => void;
    onclose: () => void;
  }
  const { action, site, ondone, onclose }: Props = $props();
  const { t } = language;
  let range = $state<string>();
  const serve = $derived(range?.match(/[^\s,，]+/g) ?? []);
  /** An entry without ports is still being typed, which is no error. */
  const isTyping = $derived(range !== undefined && !/:\d[\d-]*$/.test(serve.at(-1) ?? ''));
  const scope = $derived(
    range === undefined || isTyping ? undefined : { all: true, services: [], serve },
  );
  const change = $derived({
    action,
    site,
    services: [],
    serve: [],
    ...(action === 'allow' && scope),
  });

  const caller = $derived(shownSite());
  const isOwn = $derived(site === ownSite());
  const managesBoth = $derived(
    action === 'request' && (isOwn || managedSites.get(site)?.role === 'administrator'),
  );
  let alsoAllows = $state(true);
  const isOneStep = $derived(managesBoth && alsoAllows);
  const consent = $derived(
    isOneStep ? { daemon: daemonAt(isOwn ? undefined : { site }), scope } : undefined,
  );

  function applied({ here, there }: { here: End; there: End | undefined }): void {
    if ([here, there].some((end) => end?.problems?.[0])) return;
    // The watch would report the wait for consent as damage.
    if (action !== 'request') watchChange();
    else
      toasts.done(
        there ? t('ui.manage.calls-allowed', { site, caller }) : t('ui.calls.sent', { site }),
      );
    ondone();
  }
</script>

<ActionDialog
  action={changeCalls(change, caller, consent)}
  blocked={isTyping}
  ondone={applied}
  {onclose}
>
  <!-- Above the plan, which grows while the range is typed. -->
  {#if action === 'allow' || isOneStep}<AllowAll bind:range />{/if}
  {#snippet details({ here, there }: { here: End; there?: End | undefined })}
    {#if here.plan.changes || there?.plan.changes}
      <p>
        {there
          ? t('ui.manage.calls-about', { site, caller })
          : t('ui.calls.about', { action, site })}
      </p>
    {:else}
      <p>{t('cli.calls.unchanged', { site })}</p>
    {/if}
    <PlanDetails plan={there ? { ...here.plan, services: [] } : here.plan} />
    {#if managesBoth && here.plan.services.length > 0}
      <label class="row medium">
        <Switch checked={alsoAllows} onchange={(checked: boolean) => (alsoAllows = checked)} />
        {t('ui.manage.allow-calls', { site })}
      </label>
    {/if}
    {#if there !== undefined}
      <p>{t('ui.calls.about', { action: 'allow', site: caller })}</p>
      <PlanDetails plan={there.plan} />
    {/if}
  {/snippet}
</ActionDialog>
