<!-- The button for the action of the verdict or of an incident. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import { untrack } from 'svelte';
  import { routeOfAction, type Action } from '../../proto/status/actions.ts';
  import { accept } from '../../proto/actions/accept.ts';
  import { dismiss } from '../../proto/actions/dismiss.ts';
  import { reopen, retire } from '../../proto/actions/retire.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { perform } from '../actions/sites.ts';
  import { callDialogs } from '../calls/dialogs.svelte.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { language } from '../lib/language.svelte.ts';
  import { resume } from '../actions/pause.ts';
  import { formatRoute, parseRoute, router } from '../lib/router.svelte.ts';
  import StopWaitingDialog from '../removals/StopWaitingDialog.svelte';
  import RulesDue from '../shell/RulesDue.svelte';
  import ExpelDialog from '../site/ExpelDialog.svelte';

  interface Props {
    action: Action;
    /** The one filled button of the page. */
    isMain?: boolean;
    /** Tells the buttons of a list apart for screen readers. */
    subject?: string;
  }
  const { action, isMain = false, subject = '' }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const look = $derived(
    isMain ? ({ kind: 'main', size: 'high' } as const) : ({ size: 'low' } as const),
  );

  const own = $derived(daemonState.state?.identity?.cluster);
  /** The page of a site needs no link to itself. */
  const isOpen = $derived(
    action.do === 'site' &&
      router.route.page === 'site' &&
      (router.get('name') || own) === (action.site || own),
  );

  /** The requests of the actions that ask first. */
  const asked = {
    retire: 'closeSite',
    expel: 'expel',
    accept: 'accept',
    dismiss: 'dismissServices',
  } as const;
  let isAsking = $state(false);
  const onclose = (): void => void (isAsking = false);

  function dismissTrial(): void {
    void carryOut(daemon.dismissTrial({}), t, () => t('ui.overview.trial-dismissed'));
  }
</script>

{#snippet label()}
  {t(`health.action.${action.do}`, { short: !isMain })}<span class="spoken"> {subject}</span>
{/snippet}

{#if action.do === 'resume'}
  <Button {...look} does="resume" onclick={() => resume(daemon, action.site)} children={label} />
{:else if action.do === 'stop-waiting'}
  <!-- Never the filled button, because waiting is usually right. -->
  <Button size={look.size} does="stopWaiting" onclick={() => (isAsking = true)}>
    {t('health.action.stop-waiting')} …
  </Button>
{:else if action.do === 'reopen'}
  <Button
    {...look}
    does="closeSite"
    onclick={() => void perform(reopen(''), daemon)}
    children={label}
  />
{:else if action.do === 'dismiss-trial'}
  <Button {...look} does="dismissTrial" onclick={dismissTrial} children={label} />
{:else if action.do === 'allow-calls'}
  <Button
    {...look}
    does="changeCalls"
    onclick={() => (callDialogs.change = { action: 'allow', site: action.site })}
    children={label}
  />
{:else if action.do === 'confirm-rules'}
  <RulesDue />
{:else if action.do === 'retire' || action.do === 'expel' || action.do === 'accept' || action.do === 'dismiss'}
  <Button {...look} does={asked[action.do]} onclick={() => (isAsking = true)} children={label} />
{:else if !isOpen}
  <Button
    {...look}
    href={formatRoute(parseRoute(routeOfAction(action)))}
    iconAfter={isMain ? ArrowRight : undefined}
    children={label}
  />
{/if}

{#if isAsking}
  <!-- A new state must not make a new plan. -->
  {@const { site, query } = untrack(() => action)}
  <!-- The rows around a button keep their text on one line. -->
  <div style:display="contents" style:white-space="normal">
    {#if action.do === 'retire'}
      <ActionDialog action={retire(site)} {onclose} />
    {:else if action.do === 'expel'}
      <ExpelDialog {site} {onclose} />
    {:else if action.do === 'stop-waiting'}
      <StopWaitingDialog {onclose} />
    {:else if action.do === 'accept'}
      <ActionDialog action={accept(query?.peer)} {onclose} />
    {:else if action.do === 'dismiss'}
      <ActionDialog
        action={dismiss(query?.id === undefined ? 'all' : [query.id], query?.name)}
        {onclose}
      />
    {/if}
  </div>
{/if}
