<!-- The button for the action of the verdict or of an incident. -->
<script lang="ts">
  import ArrowRight from '@lucide/svelte/icons/arrow-right';
  import { routeOfAction, type Action } from '../../proto/status/verdict.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { resume } from '../lib/pause.ts';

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

  function stopWaiting(): void {
    void carryOut(daemon.stopWaiting({}), t, ({ ended }) =>
      t(ended ? 'ui.overview.wait-ended' : 'cli.say.no-wait'),
    );
  }
</script>

{#snippet label()}
  {t(`health.action.${action.do}`, { short: !isMain })}<span class="spoken"> {subject}</span>
{/snippet}

{#if action.do === 'resume'}
  <Button {...look} does="resume" onclick={() => resume(daemon, action.site)} children={label} />
{:else if action.do === 'stop-waiting'}
  <Button {...look} does="stopWaiting" onclick={stopWaiting} children={label} />
{:else}
  <Button
    {...look}
    href="#/{routeOfAction(action)}"
    iconAfter={isMain ? ArrowRight : undefined}
    children={label}
  />
{/if}
