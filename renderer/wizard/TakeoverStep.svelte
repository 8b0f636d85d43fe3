<!-- The plan of a takeover, and its result. It follows the start of the syncer. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { SvelteSet } from 'svelte/reactivity';
  import type { TakeoverPlan } from '../../proto/gen/syncer/control/v1/recovery.ts';
  import { exitErrorOf } from '../../proto/ipc/exit-error.ts';
  import { describeTakeover } from '../../proto/setup/takeover-plan.ts';
  import Button from '../components/Button.svelte';
  import Switch from '../components/Switch.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';
  import { leave } from './leave.ts';
  import { start } from './start.svelte.ts';
  import StepForm from './StepForm.svelte';

  const { t } = language;
  const host = getHost();
  const [readmit, expel] = [new SvelteSet<string>(), new SvelteSet<string>()];
  let address = draft.recovery.way === 'site' ? draft.recovery.address.trim() : '';
  let plan = $state.raw<TakeoverPlan>();
  /** `waiting`: for the sites to connect. `review`: only they could say what has happened since the file was saved. */
  let phase = $state<'plan' | 'waiting' | 'review' | 'done'>('plan');
  let isBusy = $state(false);
  let error = $state.raw<unknown>();

  const failure = $derived.by(() => {
    const { process } = processState;
    if (start.hasProcessFailed && process !== undefined)
      return { text: exitErrorOf(process) ?? '', remedy: t('ui.wizard.failed-remedy') };
    const thrown = error ?? start.error;
    return thrown === undefined ? undefined : describeFailure(thrown, t);
  });
  const hasLists = $derived(
    plan?.waits === false && phase !== 'done' && plan.invited.length + plan.expelled.length > 0,
  );
  const hasOrder = $derived(phase === 'plan' || (hasLists && readmit.size + expel.size > 0));

  async function send(dryRun: boolean): Promise<void> {
    [isBusy, error] = [true, undefined];
    try {
      const startedMs = await start.waitForDaemon(host);
      const request = { address, readmit: [...readmit], expel: [...expel], dryRun };
      if (startedMs !== undefined) plan = await host.desktop?.takeOver(request);
      if (startedMs !== undefined && !dryRun) {
        start.outdated = [...start.outdated, startedMs];
        await start.waitForDaemon(host);
        phase = plan?.waits === true ? 'waiting' : 'done';
      }
    } catch (thrown) {
      error = thrown;
    }
    isBusy = false;
  }

  $effect(() => {
    if (start.phase === 'done') untrack(() => void send(true));
  });
  $effect(() => {
    const { identity, pool } = daemonState.state ?? {};
    const isNew = !start.outdated.includes(identity?.startedMs ?? 0);
    if (phase !== 'waiting' || !isNew || pool?.recovery?.state !== 'saved') return;
    [phase, address] = ['review', ''];
    untrack(() => void send(true));
  });

  const toggle = (chosen: Set<string>, name: string) => (isOn: boolean) => {
    if (isOn) chosen.add(name);
    else chosen.delete(name);
  };
</script>

<StepForm
  step="start"
  title={t('recovery.ui.heading', { phase, site: draft.site })}
  sentence={t('recovery.ui.sentence', { phase })}
>
  {#if failure !== undefined}<div role="alert"><Checked tone="bad" {...failure} /></div>{/if}
  {#if phase === 'waiting'}
    <Checked tone="busy" text={t('recovery.waiting')} remedy={t('health.remedy.takeover-waits')} />
  {:else if plan === undefined}
    {#if failure === undefined && start.phase !== 'idle'}
      <Checked tone="busy" text={t('ui.process.started')} />
    {/if}
  {:else if phase === 'plan'}
    {#each describeTakeover(plan, t) as line (line)}<p>{line}</p>{/each}
  {/if}
  {#if plan !== undefined && hasLists}
    <p class="medium">{t('recovery.plan.since')}</p>
    {#each plan.invited as { name, limited } (name)}
      <label class="row">
        <Switch checked={expel.has(name)} onchange={toggle(expel, name)} />
        {t('recovery.ui.expel', { name })}
        <span class="small quiet">{t('recovery.ui.invited', { limited })}</span>
      </label>
    {/each}
    {#each plan.expelled as { name } (name)}
      <label class="row">
        <Switch
          checked={name === plan.asked || readmit.has(name)}
          disabled={name === plan.asked}
          onchange={toggle(readmit, name)}
        />
        {t('recovery.ui.readmit', { name })}
        <span class="small quiet">{t('recovery.ui.expelled')}</span>
      </label>
    {/each}
  {/if}
  {#snippet footer()}
    {#if phase === 'plan'}
      <Button onclick={() => router.go('wizard', { step: 'recovery' })}>
        {t('ui.wizard.back')}
      </Button>
    {/if}
    <span class="end">
      {#if plan === undefined}
        <Button kind="main" disabled={isBusy || start.isBusy} onclick={() => start.begin(host)}>
          {t(failure === undefined ? 'ui.wizard.start' : 'ui.do.retry')}
        </Button>
      {:else if hasOrder}
        <Button kind="main" disabled={isBusy} onclick={() => void send(false)}>
          {t('recovery.ui.do', { phase })}
        </Button>
      {:else}
        <Button kind="main" onclick={() => void leave(host, 'all-sites')}>
          {t('ui.wizard.open.all-sites')}
        </Button>
      {/if}
    </span>
  {/snippet}
</StepForm>
