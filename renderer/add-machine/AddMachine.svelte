<!-- Asks what a new machine is to be, and makes its invitation at a site that it can reach. -->
<script lang="ts">
  import { onMount, tick } from 'svelte';
  import type { InviteResponse } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { DaemonClient } from '../../proto/ipc/contract.ts';
  import { loginsIn } from '../../proto/text/registry-address.ts';
  import { withoutOuterBlanks, wordsOf } from '../../proto/text/typed-text.ts';
  import Button from '../components/Button.svelte';
  import Choice from '../components/Choice.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Notice from '../components/Notice.svelte';
  import Segmented from '../components/Segmented.svelte';
  import Switch from '../components/Switch.svelte';
  import TextField from '../components/TextField.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { daemonAt } from '../lib/host.ts';
  import { language } from '../lib/language.svelte.ts';
  import { managedSites } from '../lib/managed-sites.svelte.ts';
  import { describeOrderFailure } from '../lib/order.ts';
  import { formatRouteAt } from '../lib/router.svelte.ts';
  import { target } from '../lib/target.ts';
  import { machineDialogs } from '../machines/dialogs.svelte.ts';
  import { ownSite, shownSite } from '../manage/names.ts';
  import { recoveryFile } from '../program/recovery-file.ts';
  import UpgradeKey from '../program/UpgradeKey.svelte';
  import { invitersOf, isProxy, isRegistryAddress, nameProblem } from './answers.ts';
  import Arrival from './Arrival.svelte';

  const { onclose }: { onclose: () => void } = $props();
  const { t } = language;
  const { daemon, shell } = getHost();
  const id = $props.id();
  const kinds = ['site', 'syncers'] as const;

  let kind = $state<(typeof kinds)[number]>('site');
  const typed = $state({ name: '', registry: '', site: '', address: '', proxy: '' });
  const wishes = $state({ limited: true, managed: true, upgrades: false });
  let publicKey = $state('');
  let showsKey = $state(false);
  let belowKey = $state<HTMLElement>();
  let isBusy = $state(false);
  let error = $state.raw<unknown>();
  let made = $state.raw<{ invitation: InviteResponse; inviter: DaemonClient; site: string }>();

  const current = $derived(daemonState.state);
  const name = $derived(withoutOuterBlanks(typed.name));
  const registry = $derived(withoutOuterBlanks(typed.registry));
  const proxy = $derived(withoutOuterBlanks(typed.proxy));
  const allowsUpgrades = $derived(wishes.managed && wishes.upgrades);
  const addresses = $derived([...wordsOf(typed.address)]);
  const sites = $derived(
    invitersOf(shownSite(), current, target === undefined ? managedSites.sites : []).filter(
      (one) => !(kind === 'site' ? one.isLimited : one.isWorkstation),
    ),
  );
  const site = $derived(sites.find((one) => one.name === typed.site) ?? sites[0]);
  const problem = $derived(nameProblem(name, current));
  const isReplaceable = $derived(
    name !== ownSite() && current?.pool?.sites.includes(name) === true,
  );
  const isComplete = $derived(
    name !== '' &&
      problem === undefined &&
      isRegistryAddress(registry) &&
      isProxy(proxy) &&
      !(allowsUpgrades && publicKey === '') &&
      (site?.dialsOut === false || addresses.length > 0),
  );
  const isBlocked = $derived(site === undefined || (kind === 'site' && !isComplete));

  onMount(() => {
    shell?.upgradeKey({ step: 'show' }).then(
      (key) => takeKey(key.publicKey),
      (thrown: unknown) => (error = thrown),
    );
  });

  async function showKey(): Promise<void> {
    showsKey = true;
    await tick();
    belowKey?.scrollIntoView({ block: 'nearest' });
  }

  function takeKey(key: string): void {
    if (key !== publicKey) [publicKey, wishes.upgrades] = [key, true];
  }

  async function proceed(): Promise<void> {
    if (site === undefined) return;
    const at = site.name === shownSite() ? target : { site: site.name };
    if (kind === 'syncers') {
      location.hash = formatRouteAt(at, { page: 'replicas', query: { do: 'invite' } });
      return;
    }
    const inviter = at === target ? daemon : daemonAt(at);
    [isBusy, error] = [true, undefined];
    try {
      const invitation = await inviter.invite({ addresses, limited: wishes.limited });
      made = { inviter, site: site.name, invitation };
    } catch (thrown) {
      error = thrown;
    }
    isBusy = false;
  }

  function replace(): void {
    machineDialogs.open = { verb: 'replace', site: name };
    onclose();
  }

  function another(): void {
    [made, typed.name, typed.registry] = [undefined, '', ''];
  }
</script>

{#snippet remark(tone: 'bad' | 'warn', text: string)}<p class="small toned" data-tone={tone}>
    {text}
  </p>{/snippet}

{#snippet siteChoice()}
  <div class="choice">
    <label class="medium" for={id}>{t(`ui.add.${kind}.at`)}</label>
    <Choice
      {id}
      value={site?.name ?? ''}
      options={sites.map((one) => ({ value: one.name, text: one.name }))}
      onchange={(chosen: string) => ([typed.site, typed.address] = [chosen, ''])}
    />
  </div>
{/snippet}

{#if made !== undefined}
  <Arrival
    {...made}
    answers={{
      name,
      registry,
      proxy,
      manager: wishes.managed ? ownSite() : '',
      upgradeKey: allowsUpgrades ? publicKey : '',
    }}
    onback={() => (made = undefined)}
    onanother={another}
    {onclose}
  />
{:else}
  <Dialog
    ofSeveralSites
    title={t('ui.add.title')}
    verb={t(`ui.add.${kind}.do`)}
    busy={isBusy}
    blocked={isBlocked}
    onconfirm={() => void proceed()}
    oncancel={onclose}
  >
    <div class="tools">
      <Segmented
        label={t('ui.add.title')}
        value={kind}
        options={kinds.map((value) => ({ value, text: t(`ui.add.${value}.kind`) }))}
        onchange={(chosen: typeof kind) => (kind = chosen)}
      />
    </div>
    <p class="second">{t(`ui.add.${kind}.${site === undefined ? 'nowhere' : 'about'}`)}</p>
    {#if site !== undefined && kind === 'syncers'}
      <div class="pair">{@render siteChoice()}</div>
    {:else if site !== undefined}
      {#if shell !== undefined && recoveryFile() === 'missing'}
        <Notice tone="warn" word={t('recovery.ui.warning')} text={t('recovery.ui.about')}>
          {#snippet actions()}
            <Button onclick={() => void showKey()}>{t('recovery.ui.title')} …</Button>
          {/snippet}
        </Notice>
      {/if}
      <div class="pair">
        <TextField label={t('ui.add.name')} flag="--cluster-name" bind:value={typed.name}>
          {#if problem !== undefined}{@render remark('bad', t(`ui.add.problem.${problem}`))}{/if}
          {#if isReplaceable}
            <div>
              <Button does="invite" onclick={replace}>
                {t('ui.machines.offer', { verb: 'replace', site: name })}
              </Button>
            </div>
          {/if}
        </TextField>
        <TextField
          label={t('ui.add.registry')}
          flag="--registry-addr"
          placeholder="10.3.0.5"
          hint={t('ui.add.registry-hint')}
          bind:value={typed.registry}
        >
          {#if registry !== '' && !isRegistryAddress(registry)}
            {@render remark('bad', t('ui.add.problem.registry'))}
          {:else if loginsIn(registry).length > 0}
            {@render remark('warn', t('ui.add.problem.login'))}
          {/if}
        </TextField>
        {@render siteChoice()}
        <TextField
          label={t('ui.add.address', { site: site.name })}
          flag="--addr"
          placeholder="sync.example.com:30191"
          hint={site.dialsOut ? '' : t('ui.add.address-hint')}
          bind:value={typed.address}
        />
        <TextField
          label={t('ui.add.proxy')}
          flag="--proxy"
          placeholder="proxy.example.com:3128"
          bind:value={typed.proxy}
        >
          {#if !isProxy(proxy)}{@render remark('bad', t('ui.add.problem.proxy'))}{/if}
        </TextField>
      </div>
      {#if site.dialsOut || site.isWorkstation}
        <p class="note" data-tone="warn">
          {t(`ui.add.problem.${site.dialsOut ? 'dials-out' : 'workstation'}`, { site: site.name })}
        </p>
      {/if}
      <label class="row wish">
        <Switch checked={wishes.limited} onchange={(is: boolean) => (wishes.limited = is)} />
        <span>
          <span class="medium">{t('ui.add.limited')}</span>
          <span class="small quiet">
            {t('invitations.limited-about')}
          </span>
        </span>
      </label>
      <label class="row wish">
        <Switch checked={wishes.managed} onchange={(is: boolean) => (wishes.managed = is)} />
        <span>
          <span class="medium">{t('ui.add.managed', { manager: ownSite() })}</span>
          <span class="small quiet">{t('ui.add.managed-about')}</span>
        </span>
      </label>
      {#if shell !== undefined && wishes.managed}
        <label class="row wish">
          <Switch checked={wishes.upgrades} onchange={(is: boolean) => (wishes.upgrades = is)} />
          <span>
            <span class="medium">{t('ui.add.upgrades')}</span>
            <span class="small quiet">{t('ui.add.upgrades-about')}</span>
          </span>
        </label>
      {/if}
      {#if shell !== undefined && (allowsUpgrades || showsKey)}
        <UpgradeKey {shell} bind:publicKey={() => publicKey, takeKey} />
        <span bind:this={belowKey}></span>
      {/if}
      {#if error !== undefined}<Notice
          tone="bad"
          word={t('ui.state.failed')}
          {...describeOrderFailure(error, t)}
        />{/if}
      <!-- Without it, Enter does not send a form with several fields. -->
      <input type="submit" hidden />
    {/if}
  </Dialog>
{/if}

<style>
  .pair {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(240px, 1fr));
    gap: var(--space-4);
  }
  .choice {
    display: grid;
    align-content: start;
    gap: 6px;
  }
  .choice :global(select) {
    height: 36px;
  }
  .wish {
    gap: var(--space-3);
  }
  .wish > span {
    display: grid;
    flex: 1;
  }
</style>
