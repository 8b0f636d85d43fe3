<!-- The state of the desktop program's update, with a button for the next step. -->
<script lang="ts">
  import type { DesktopClient } from '../../proto/ipc/contract.ts';
  import {
    nextUpdateStep,
    updateSentence,
    type UpdateState,
    type UpdateStep,
  } from '../../proto/ipc/update.ts';
  import { RemoteError } from '../../proto/ipc/verbs.ts';
  import { mayEndCalls } from '../calls/dialogs.svelte.ts';
  import Button from '../components/Button.svelte';
  import Notice from '../components/Notice.svelte';
  import { describeFailure, type Failure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';

  const { desktop, update }: { desktop: DesktopClient; update: UpdateState } = $props();
  const { t } = language;
  const step = $derived(nextUpdateStep(update));
  const hasFailed = $derived('failure' in update);
  const { text, remedy } = $derived.by((): Failure => {
    if ('failure' in update) return describeFailure(new RemoteError(update.failure), t);
    return { text: updateSentence(update, t, Date.now()), remedy: explanation() };
  });

  async function take(next: UpdateStep): Promise<void> {
    // A daemon that this program did not start goes on.
    const stops = next === 'install' && processState.process?.state !== 'attached';
    if (stops && !(await mayEndCalls(t('desktop.update.do.install')))) return;
    await desktop.update({ step: next }).catch((error: unknown) => noteFailure(error, t));
  }

  function explanation(): string {
    if (update.state === 'ready') return t('desktop.update.ready-about');
    const manual = update.state === 'available' ? update.manual : undefined;
    return manual === undefined ? '' : t(`desktop.update.manual.${manual}`);
  }
</script>

<Notice
  tone={hasFailed ? 'warn' : update.state === 'current' ? 'good' : 'unknown'}
  word={stateLabel(hasFailed ? 'warning' : 'info')}
  {text}
  {remedy}
>
  {#snippet actions()}
    {#if step !== undefined}
      <Button kind={step === 'check' ? 'plain' : 'main'} onclick={() => void take(step)}>
        {t(`desktop.update.do.${step}`)}
      </Button>
    {/if}
  {/snippet}
</Notice>
