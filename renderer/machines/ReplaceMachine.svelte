<!-- Plans the replacement of a machine, and then shows the line for the new one. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import type { Action } from '../../proto/actions/action.ts';
  import {
    replaceMachine,
    replaceReplica,
    type Invited,
  } from '../../proto/actions/replace-machine.ts';
  import { withoutOuterBlanks, wordsOf } from '../../proto/text/typed-text.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { wholeFleet } from '../actions/sites.ts';
  import { invitersOf, isProxy, isRegistryAddress } from '../add-machine/answers.ts';
  import Arrival from '../add-machine/Arrival.svelte';
  import UpgradeWish from '../add-machine/UpgradeWish.svelte';
  import Choice from '../components/Choice.svelte';
  import TextField from '../components/TextField.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { managedSites } from '../lib/managed-sites.svelte.ts';
  import { ownSite } from '../manage/names.ts';
  import MachineChoice from './MachineChoice.svelte';
  import ReplicaArrival from './ReplicaArrival.svelte';

  const { first, onclose }: { first: string; onclose: () => void } = $props();
  const { t } = language;
  const id = $props.id();
  /** Each plan asks all sites, so it waits until the typing has paused. */
  const pauseMs = 400;

  let site = $state(untrack(() => first));
  let node = $state('');
  let via = $state('');
  const typed = $state({ registry: '', address: '', proxy: '' });
  let settled = $state.raw({ registry: '', address: '' });
  let upgradeKey = $state<string | undefined>('');
  let made = $state.raw<Invited>();

  const registry = $derived(withoutOuterBlanks(typed.registry));
  const proxy = $derived(withoutOuterBlanks(typed.proxy));
  const isRegistry = $derived(registry === '' || isRegistryAddress(registry));
  const isSettled = $derived(settled.registry === registry && settled.address === typed.address);
  $effect(() => {
    if (isSettled) return undefined;
    const next = { registry, address: typed.address };
    const timer = setTimeout(() => (settled = next), pauseMs);
    return () => clearTimeout(timer);
  });

  const inviters = untrack(() =>
    invitersOf(ownSite(), daemonState.state, managedSites.sites).filter((one) => !one.isLimited),
  );
  const action: Action<unknown, Invited> = $derived.by(() => {
    const wish = {
      site,
      via: via || undefined,
      addresses: wordsOf(settled.address),
      registry: settled.registry || undefined,
    };
    return node === '' ? replaceMachine(wish, wholeFleet) : replaceReplica(wish, node, wholeFleet);
  });

  function ondone(result: Invited): boolean {
    made = result;
    return true;
  }
</script>

{#snippet remark(text: string)}<p class="small toned" data-tone="bad">{text}</p>{/snippet}

{#if made === undefined}
  <ActionDialog
    {action}
    isIncomplete={site === ''}
    blocked={!isSettled || !isRegistry || !isProxy(proxy) || upgradeKey === undefined}
    ofSeveralSites
    {ondone}
    {onclose}
  >
    <MachineChoice verb="replace" bind:site bind:node />
    {#if site !== ''}
      <details open={node === '' && !managedSites.get(site)?.report?.registryAddress}>
        <summary>{t('ui.machines.network')}</summary>
        <div class="pair">
          {#if node === ''}
            <TextField
              label={t('ui.add.registry')}
              flag="--registry-addr"
              placeholder={managedSites.get(site)?.report?.registryAddress ?? ''}
              bind:value={typed.registry}
            >
              {#if !isRegistry}{@render remark(t('ui.add.problem.registry'))}{/if}
            </TextField>
            <div class="field">
              <label class="medium" for={id}>{t('ui.add.site.at')}</label>
              <Choice
                {id}
                value={via}
                options={[
                  { value: '', text: t('ui.machines.any-inviter') },
                  ...inviters.map(({ name }) => ({ value: name, text: name })),
                ]}
                onchange={(name: string) => (via = name)}
              />
            </div>
          {/if}
          <TextField
            label={t('ui.machines.address')}
            flag="--addr"
            placeholder="sync.example.com:30191"
            hint={t('ui.add.address-hint')}
            bind:value={typed.address}
          />
          <TextField
            label={t('ui.add.proxy')}
            flag="--proxy"
            placeholder="proxy.example.com:3128"
            bind:value={typed.proxy}
          >
            {#if !isProxy(proxy)}{@render remark(t('ui.add.problem.proxy'))}{/if}
          </TextField>
        </div>
      </details>
      <UpgradeWish bind:upgradeKey />
    {/if}
  </ActionDialog>
{:else}
  {@const { invitation, inviter } = made}
  {@const answers = { ...made.answers, proxy, upgradeKey: upgradeKey ?? '' }}
  {#if node === ''}
    <Arrival
      answers={{ name: site, manager: '', ...answers }}
      {invitation}
      site={inviter.name}
      inviter={inviter.daemon}
      replaces
      onback={() => (made = undefined)}
      {onclose}
    />
  {:else}
    <ReplicaArrival {site} {node} {made} {answers} {onclose} />
  {/if}
{/if}

<style>
  summary {
    color: var(--accent);
    cursor: pointer;
  }
  .pair {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(240px, 1fr));
    gap: var(--space-4);
    padding-top: var(--space-3);
  }
  .field {
    display: grid;
    align-content: start;
    gap: 6px;
  }
  .field :global(select) {
    height: 36px;
  }
</style>
