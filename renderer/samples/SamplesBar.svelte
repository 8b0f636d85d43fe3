<!-- Says on every page that these are sample sites, and offers things to try. -->
<script lang="ts">
  import FlaskConical from '@lucide/svelte/icons/flask-conical';
  import type { DemoAction } from '../../proto/control/demo.ts';
  import type { Demo } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import { formatRouteAt, router, type Route } from '../lib/router.svelte.ts';
  import { target } from '../lib/target.ts';
  import { samples } from './samples.svelte.ts';

  const { demo }: { demo: Demo } = $props();
  const { t } = language;
  const { shell } = getHost();
  let isBusy = $state(false);

  const actions: readonly DemoAction[] = $derived([
    'start-instance',
    demo.stopped ? 'start-site' : 'stop-site',
    demo.dataLost ? 'register-again' : 'lose-data',
  ]);
  /** Only one fault at a time, so that the explanation fits what the page shows. */
  const wayBack = $derived(demo.stopped ? 'start-site' : demo.dataLost ? 'register-again' : '');
  const situation = $derived.by(() => {
    if (demo.stopped) return 'stopped';
    if (demo.dataLost) return 'data-lost';
    return demo.lastInstance === '' ? 'usual' : 'started';
  });

  async function take(action: DemoAction): Promise<void> {
    isBusy = true;
    try {
      const text = (await samples.change(action))?.lastInstance ?? '';
      const route: Route =
        text === ''
          ? { page: action.endsWith('-site') ? 'all-sites' : 'overview', query: {} }
          : { page: 'instances', query: { text } };
      router.visit(formatRouteAt(undefined, route));
    } catch (error) {
      noteFailure(error, t);
    }
    isBusy = false;
  }
</script>

<section aria-label={t('ui.samples.title')}>
  <div class="row">
    <b class="row"><FlaskConical size={14} />{t('ui.samples.title')}</b>
    {#each actions as action, index (index)}
      <Button
        size="low"
        does={target === undefined ? 'changeDemo' : undefined}
        disabled={isBusy || (wayBack !== '' && action !== wayBack)}
        onclick={() => void take(action)}
      >
        {t(`ui.samples.do.${action}`, { site: demo.site })}
      </Button>
    {/each}
    {#if shell !== undefined}
      <span class="end">
        <Button size="low" onclick={() => void shell.endSamples({})}>
          {t('ui.samples.own')}
        </Button>
      </span>
    {/if}
  </div>
  <p class="small second" aria-live="polite">
    {t(`ui.samples.about.${situation}`, { site: demo.site, instance: demo.lastInstance })}
  </p>
</section>

<style>
  section {
    display: grid;
    gap: var(--space-1);
    padding: var(--space-2) var(--page-inset);
    border-bottom: 1px solid var(--accent-line);
    background: var(--accent-soft);
  }
  div {
    flex-wrap: wrap;
  }
  b {
    margin-inline-end: var(--space-2);
    color: var(--accent);
  }
</style>
