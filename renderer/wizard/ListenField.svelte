<!-- An address that this syncer listens at: tried where it would be another one than now. -->
<script lang="ts">
  import type { MessageKey } from '../../proto/translate.ts';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import Checked from './Checked.svelte';
  import { draft } from './draft.svelte.ts';
  import Field from './Field.svelte';
  import { isLoopback } from './invitation.ts';
  import { Probe } from './probe.svelte.ts';

  interface Props {
    key: 'gossip.bind' | 'rpc.bind';
    label: string;
    hint: string;
    value: string;
    onchange: (value: string) => void;
  }
  const { key, label, hint, value, onchange }: Props = $props();
  const { t } = language;
  const { daemon, desktop } = getHost();
  const probe = new Probe((address) => (desktop ?? daemon).probeListen({ address }));

  const portOf = (address: string): string => address.trim().replace(/^.*:/, '');
  const isDown = $derived(['stopped', 'failed'].includes(processState.process?.state ?? ''));
  /** The syncer itself holds the port that is in force. */
  const isOwn = $derived(!isDown && portOf(value) === portOf(draft.inForce(key)));
  $effect(() => probe.check(isOwn || value.trim() === '' ? [] : [value.trim()]));
</script>

<Field {key} {label} {hint} {value} {onchange}>
  {#snippet check()}
    {#if probe.now.state === 'answered'}
      {#each probe.now.results as { address, result } (address)}
        {#if !result.ok && result.found !== 'nothing'}
          <Checked
            tone="bad"
            word={stateLabel('failed')}
            text={t(`errors.listen.${result.found}.text` as MessageKey, { address, key })}
            remedy={t(`errors.listen.${result.found}.remedy` as MessageKey, { address, key })}
          />
        {/if}
      {/each}
    {/if}
    {#if isLoopback(value)}
      <Checked
        tone="warn"
        word={stateLabel('warning')}
        text={t('ui.wizard.pool.loopback', { address: value })}
      />
    {/if}
  {/snippet}
</Field>
