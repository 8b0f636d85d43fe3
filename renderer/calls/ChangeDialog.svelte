<!-- Requests, cancels, allows or revokes the calls with one site. The daemon only applies the plan that is shown. -->
<script lang="ts">
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import { applyChange, isApplied } from '../settings/apply-change.ts';
  import { changeWatch } from '../settings/change-watch.svelte.ts';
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
  const { daemon } = getHost();
  let busy = $state(false);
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
  const plan = new Resource(() => daemon.planCalls(change));
  $effect(() => void plan.refreshAbout(JSON.stringify(change)));

  // Whoever also manages the called site gives its consent in the same step.
  const caller = $derived(shownSite());
  const called = $derived(daemonAt(site === ownSite() ? undefined : { site }));
  const services = $derived([...new Set(plan.value?.services.map(({ name }) => name))]);
  const managesBoth = $derived(
    action === 'request' &&
      services.length > 0 &&
      (site === ownSite() || managedSites.get(site)?.role === 'administrator'),
  );
  let alsoAllows = $state(true);
  const isOneStep = $derived(managesBoth && alsoAllows);
  const consent = new Resource(async () => {
    const allowing = { action: 'allow' as const, site: caller, services, serve: [], ...scope };
    return { change: allowing, plan: await called.planCalls(allowing) };
  });
  $effect(() => {
    if (isOneStep) void consent.refreshAbout(JSON.stringify(scope ?? {}));
  });

  /** It comes before the request, so that the copies are not out of service in between. */
  async function allow(): Promise<boolean> {
    if (consent.value === undefined) return false;
    const request = { change: consent.value.change, expectedVersion: consent.value.plan.version };
    const isDone = await isApplied(called.changeCalls(request));
    if (isDone) toasts.done(t('ui.manage.calls-allowed', { site, caller }));
    return isDone;
  }

  async function apply(): Promise<void> {
    busy = true;
    const request = { change, expectedVersion: plan.value?.version ?? '' };
    const isDone =
      (!isOneStep || (await allow())) && (await applyChange(daemon.changeCalls(request)));
    if (isDone && action === 'request') {
      // The watch would report the wait for consent as damage.
      changeWatch.end();
      if (!isOneStep) toasts.done(t('ui.calls.sent', { site }));
    }
    if (isDone) ondone();
    else await Promise.all([plan.refresh(), isOneStep && consent.refresh()]);
    busy = false;
  }
</script>

<Dialog
  title={t('ui.calls.change', { action, site })}
  verb={t('ui.calls.verb', { action })}
  danger={action === 'cancel' || action === 'revoke'}
  blocked={isTyping ||
    plan.error !== undefined ||
    plan.value?.changes !== true ||
    (isOneStep && (consent.value === undefined || consent.error !== undefined))}
  {busy}
  onconfirm={() => void apply()}
  oncancel={onclose}
>
  <!-- Above the plan, which grows while the range is typed. -->
  {#if action === 'allow' || isOneStep}<AllowAll bind:range />{/if}
  {#if plan.error !== undefined}
    <Failed
      inDialog
      what={t('ui.rules.what-plan')}
      error={plan.error}
      onretry={() => void plan.refresh()}
    />
  {:else if plan.value === undefined}
    <Loading text={t('ui.rules.planning')} brief />
  {:else}
    {#if !plan.value.changes}
      <p>{t('cli.calls.unchanged', { site })}</p>
    {:else}
      <p>
        {isOneStep
          ? t('ui.manage.calls-about', { site, caller })
          : t('ui.calls.about', { action, site })}
      </p>
    {/if}
    <PlanDetails plan={isOneStep ? { ...plan.value, services: [] } : plan.value} />
    {#if managesBoth}
      <label class="row medium">
        <Switch checked={alsoAllows} onchange={(checked: boolean) => (alsoAllows = checked)} />
        {t('ui.manage.allow-calls', { site })}
      </label>
    {/if}
    {#if isOneStep && consent.error !== undefined}
      <Failed
        inDialog
        what={t('ui.rules.what-plan')}
        error={consent.error}
        onretry={() => void consent.refresh()}
      />
    {:else if isOneStep && consent.value !== undefined}
      <p>{t('ui.calls.about', { action: 'allow', site: caller })}</p>
      <PlanDetails plan={consent.value.plan} />
    {/if}
  {/if}
</Dialog>
