<!-- Whether a new machine pins this workstation's key for upgrades. It does by default, if there is one. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import Switch from '../components/Switch.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import UpgradeKey from '../program/UpgradeKey.svelte';

  /** Empty for none, and `undefined` while the wanted key is missing. */
  let { upgradeKey = $bindable() }: { upgradeKey: string | undefined } = $props();
  const { t } = language;
  const { shell } = getHost();
  let isWanted = $state<boolean>();
  let publicKey = $state('');

  onMount(() => {
    shell?.upgradeKey({ step: 'show' }).then(
      (key) => ([publicKey, isWanted] = [key.publicKey, key.publicKey !== '']),
      (error: unknown) => {
        isWanted = false;
        noteFailure(error, t);
      },
    );
  });
  $effect(() => {
    upgradeKey = isWanted === false || shell === undefined ? '' : publicKey || undefined;
  });
</script>

{#if shell !== undefined}
  <label class="row wish">
    <Switch checked={isWanted === true} onchange={(is: boolean) => (isWanted = is)} />
    <span>
      <span class="medium">{t('ui.add.upgrades')}</span>
      <span class="small quiet">{t('ui.add.upgrades-about')}</span>
    </span>
  </label>
  {#if isWanted}<UpgradeKey {shell} bind:publicKey />{/if}
{/if}

<style>
  .wish {
    gap: var(--space-3);
  }
  .wish > span {
    display: grid;
    flex: 1;
  }
</style>
