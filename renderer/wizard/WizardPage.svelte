<!-- The first start: three questions, then a list of what works. It fills its own window, or stands alone on a page. -->
<script lang="ts">
  import { onMount, untrack, type Component } from 'svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { router } from '../lib/router.svelte.ts';
  import { draft, steps, type Step } from './draft.svelte.ts';
  import NameStep from './NameStep.svelte';
  import PoolStep from './PoolStep.svelte';
  import RecoveryStep from './RecoveryStep.svelte';
  import RegistryStep from './RegistryStep.svelte';
  import { start } from './start.svelte.ts';
  import StartStep from './StartStep.svelte';
  import StepList from './StepList.svelte';
  import SyncersStep from './SyncersStep.svelte';
  import TakeoverStep from './TakeoverStep.svelte';
  import Welcome from './Welcome.svelte';

  const { daemon } = getHost();
  const views: Readonly<Record<Step, Component>> = {
    recovery: RecoveryStep,
    registry: RegistryStep,
    name: NameStep,
    pool: PoolStep,
    syncers: SyncersStep,
    start: StartStep,
  };
  const step = $derived(steps.find((name) => name === router.get('step')) ?? 'registry');
  const View = $derived(step === 'start' && draft.recovery.isChosen ? TakeoverStep : views[step]);

  onMount(() => {
    // Without a daemon, the defaults stay.
    void daemon.config({}).then(
      ({ entries }) => draft.fill(entries),
      () => undefined,
    );
  });
  $effect(() => draft.check(daemon));
  // Every step would be refused.
  $effect(() => {
    if (access.person !== undefined && !access.may('applyConfig')) router.go('overview');
  });

  // The result of a start is not about answers that change afterwards.
  $effect(() => {
    if (step !== 'start' && !untrack(() => start.isBusy)) start.phase = 'idle';
  });
</script>

<div class="ground">
  <div class="wizard">
    {#if router.get('step') === 'welcome'}
      <Welcome />
    {:else}
      <View />
      <StepList {step} />
    {/if}
  </div>
</div>

<style>
  .ground {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    height: 100%;
    place-items: center;
  }
  /* The form comes first for the keyboard, and second for the eye. */
  .wizard {
    display: grid;
    grid-template: 'steps form' minmax(0, 1fr) / 184px minmax(0, 1fr);
    width: 100%;
    height: 100%;
    background: var(--surface);
  }
  @media (width >= 780px) and (height >= 620px) {
    .wizard {
      width: 720px;
      height: 560px;
      overflow: clip;
      border-radius: var(--radius-large);
      box-shadow:
        0 0 0 1px var(--line-box),
        var(--shadow-box);
    }
  }
  @media (width < 600px) {
    .wizard {
      grid-template: 'steps' max-content 'form' minmax(0, 1fr) / minmax(0, 1fr);
    }
  }
</style>
