<!-- The application: side bar, page and notes. The address selects the page (lib/router.svelte.ts). -->
<script lang="ts">
  import { onMount, tick, untrack } from 'svelte';
  import MachineDialogs from './machines/MachineDialogs.svelte';
  import CallDialogs from './calls/CallDialogs.svelte';
  import Button from './components/Button.svelte';
  import Notice from './components/Notice.svelte';
  import Toasts from './components/Toasts.svelte';
  import { setHost } from './lib/context.ts';
  import { access } from './lib/access.svelte.ts';
  import { clock, daemonState } from './lib/daemon-state.svelte.ts';
  import { dependOn } from './lib/depend-on.ts';
  import { daemonAt, type Host } from './lib/host.ts';
  import { language } from './lib/language.svelte.ts';
  import { managedSites } from './lib/managed-sites.svelte.ts';
  import { processState } from './lib/process-state.svelte.ts';
  import { router, type Page } from './lib/router.svelte.ts';
  import { installShortcuts } from './lib/shortcuts.ts';
  import { unsaved } from './lib/unsaved.svelte.ts';
  import { updates } from './lib/update-state.svelte.ts';
  import { stateLabel } from './lib/labels.ts';
  import { target } from './lib/target.ts';
  import DiscardDialog from './manage/DiscardDialog.svelte';
  import PageView from './PageView.svelte';
  import { samples } from './samples/samples.svelte.ts';
  import SamplesBar from './samples/SamplesBar.svelte';
  import { isOffered, workstationHome } from './shell/navigation.ts';
  import Sidebar from './shell/Sidebar.svelte';
  import TopBar from './shell/TopBar.svelte';
  import WhyBox from './why/WhyBox.svelte';

  const { host }: { host: Host } = $props();
  const { t } = language;
  setHost(untrack(() => host));

  /** The wizard has a frame of its own. */
  const isAlone = $derived(router.route.page === 'wizard');
  let main = $state<HTMLElement>();

  onMount(() => {
    const closing = new AbortController();
    const stopListening = daemonState.follow(host.daemon);
    const stopReports = managedSites.follow(daemonAt(undefined));
    const stopClock = clock.start();
    if (host.desktop !== undefined) {
      processState.follow(host.desktop);
      updates.follow(host.desktop);
    }
    installShortcuts(closing.signal);
    return () => {
      closing.abort();
      stopListening();
      stopReports();
      stopClock();
    };
  });

  // Whether a system service needs the wizard is only known once it answers.
  const serviceAnswers = $derived(
    processState.process?.service !== undefined && processState.process.pid !== undefined,
  );
  $effect(() => {
    dependOn(serviceAnswers);
    void host.desktop?.needsSetup({}).then(
      (isNeeded) => {
        if (isNeeded && router.route.page !== 'wizard')
          router.go('wizard', processState.process?.state === 'stopped' ? { step: 'welcome' } : {});
      },
      () => undefined,
    );
  });

  // Our role may be different after a restart, with another daemon, or with another grant.
  const grant = $derived(target && managedSites.get(target.site)?.role);
  $effect(() => {
    dependOn(grant);
    if (host.desktop !== undefined || daemonState.connection.state === 'connected')
      void access.ask(host);
  });

  $effect(() => {
    if (!isOffered(router.route.page)) router.replace({ page: workstationHome, query: {} });
  });

  const connection = $derived(daemonState.connection.state);
  $effect(() => {
    dependOn(connection);
    untrack(() => void samples.refresh());
  });

  // A new page starts at the top, also for screen readers.
  let shown: Page | undefined;
  $effect(() => {
    const { page } = router.route;
    if (shown !== undefined && shown !== page) {
      void tick().then(() => {
        main?.scrollTo(0, 0);
        // The wizard gives the focus to its first field.
        if (!isAlone) main?.focus();
      });
    }
    shown = page;
  });
</script>

<!-- Only in a browser: in the desktop window this would prevent closing without an explanation. -->
<svelte:window
  onbeforeunload={(event: BeforeUnloadEvent) => {
    if (host.shell === undefined && (unsaved.rules || unsaved.settings)) event.preventDefault();
  }}
/>
<a
  class="skip"
  href="#main"
  onclick={(event) => {
    event.preventDefault();
    main?.focus();
  }}
>
  {t('ui.app.skip')}
</a>
<div class="app" class:alone={isAlone}>
  {#if !isAlone}<Sidebar />{/if}
  <div class="frame">
    {#if samples.demo !== undefined}<SamplesBar demo={samples.demo} />{/if}
    {#if !isAlone}<TopBar /><WhyBox />{/if}
    <main id="main" tabindex="-1" bind:this={main}>
      <!-- An error on one page must not take the others away. -->
      {#key router.route.page}
        <svelte:boundary>
          <PageView page={router.route.page} />
          {#snippet failed(error, reset)}
            <Notice
              tone="bad"
              word={stateLabel('error')}
              text={t('ui.failure.unexpected', { detail: String(error) })}
              remedy={t('ui.failure.unexpected-remedy')}
            >
              {#snippet actions()}<Button onclick={reset}>{t('ui.do.retry')}</Button>{/snippet}
            </Notice>
          {/snippet}
        </svelte:boundary>
      {/key}
    </main>
    <CallDialogs />
    <MachineDialogs />
    {#if router.blocked !== undefined}<DiscardDialog address={router.blocked} />{/if}
    <Toasts />
  </div>
</div>

<style>
  .app {
    display: grid;
    grid-template-columns: var(--sidebar) minmax(0, 1fr);
    grid-template-rows: minmax(0, 1fr);
    height: 100%;
    padding: var(--space-2) var(--space-2) var(--space-2) 0;
  }
  .frame {
    display: flex;
    flex-direction: column;
    min-width: 0;
    overflow: clip;
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    background: var(--surface);
    box-shadow: var(--shadow-box);
  }
  .alone,
  .alone .frame {
    grid-template-columns: minmax(0, 1fr);
    padding: 0;
    border: none;
    border-radius: 0;
    background: none;
  }
  main {
    /* Texts for screen readers are positioned within it, and so give the window no second scroll bar. */
    position: relative;
    flex: 1;
    min-height: 0;
    overflow: auto;
    outline: none;
  }
  @media print {
    .app,
    .frame,
    main {
      display: block;
      height: auto;
      overflow: visible;
    }
  }
  .skip {
    position: absolute;
    inset-block-start: -100px;
    z-index: 30;
    padding: var(--space-2) var(--space-3);
    background: var(--surface);
  }
  .skip:focus {
    inset-block-start: 0;
  }
</style>
