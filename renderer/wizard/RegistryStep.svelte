<!-- Which registry: its address is tried while it is typed, and what answers is said. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { registryLabel, stateLabel } from '../lib/labels.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';
  import Field from './Field.svelte';
  import { readAddresses } from './invitation.ts';
  import { Probe } from './probe.svelte.ts';

  const { t } = language;
  const { daemon, desktop } = getHost();
  const probe = new Probe((address) => (desktop ?? daemon).probeRegistry({ address }));
  const addresses = $derived(readAddresses(draft.registryAddress));
  $effect(() => probe.check(addresses));

  // The kind is what answers.
  $effect(() => {
    if (probe.now.state !== 'answered') return;
    const found = probe.now.results.find(({ result }) => result.ok)?.result.found;
    if (found !== undefined && draft.lockOf('registry.kind') === undefined) {
      draft.registryKind = found;
    }
  });

  function use(address: string, instead: string): void {
    draft.registryAddress = addresses.map((one) => (one === address ? instead : one)).join(', ');
  }
</script>

<Field
  key="registry.addresses"
  label={t('ui.wizard.registry.address')}
  hint={t('ui.wizard.registry.hint')}
  value={draft.registryAddress}
  placeholder="http://127.0.0.1:30100"
  onchange={(value: string) => (draft.registryAddress = value)}
>
  {#snippet check()}
    {#if probe.now.state === 'asking'}
      <Checked tone="busy" word={stateLabel('connecting')} text={t('ui.wizard.asking')} />
    {:else if probe.now.state === 'failed'}
      <Checked
        tone="bad"
        word={stateLabel('failed')}
        text={describeFailure(probe.now.error, t).text}
      />
    {:else if probe.now.state === 'answered'}
      {#each probe.now.results as { address, result } (address)}
        {@const { found, detail } = result}
        {#if result.ok}
          <Checked
            tone="good"
            word={stateLabel('ok')}
            text={t('ui.wizard.registry.answers', {
              address,
              kind: registryLabel(found),
              version: detail.version ?? '',
              counted: detail.services === undefined ? 'no' : 'yes',
              services: detail.services ?? 0,
              tookMs: detail.tookMs ?? 0,
            })}
          >
            {#if detail.address !== undefined}
              <Button onclick={() => use(address, String(detail.address))}
                >{t('ui.wizard.pool.use', { address: detail.address })}</Button
              >
            {/if}
          </Checked>
        {:else if found === 'http'}
          <Checked
            tone="bad"
            word={stateLabel('failed')}
            text={t('ui.wizard.registry.other', { address })}
            remedy={t('ui.wizard.registry.other-remedy')}
          />
        {:else if detail.address !== undefined}
          <Checked
            tone="bad"
            word={stateLabel('failed')}
            text={t('ui.wizard.registry.no-address', { address })}
          />
        {:else}
          <Checked
            tone="bad"
            word={stateLabel('failed')}
            text={t('ui.wizard.registry.nothing', {
              address,
              reason: detail.reason ?? detail.status ?? '',
            })}
            remedy={t('ui.wizard.registry.nothing-remedy')}
          />
        {/if}
      {/each}
    {/if}
  {/snippet}
</Field>
