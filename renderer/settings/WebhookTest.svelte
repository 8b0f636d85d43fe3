<!-- Sends a test message to the webhooks as the fields show them, so that an address can be tried before it is applied. -->
<script lang="ts">
  import Send from '@lucide/svelte/icons/send';
  import type { TestWebhooksResponse } from '../../proto/gen/syncer/control/v1/control.ts';
  import { RemoteError } from '../../proto/ipc/verbs.ts';
  import { describeWebhookTest } from '../../proto/text/webhook-test.ts';
  import Button from '../components/Button.svelte';
  import { getHost } from '../lib/context.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { describeOrderFailure } from '../lib/order.ts';
  import Checked from '../wizard/Checked.svelte';
  import { draftsOf } from './drafts.svelte.ts';

  const { t } = language;
  const { daemon } = getHost();
  const drafts = draftsOf(daemon);
  let test = $state.raw<Promise<TestWebhooksResponse>>();

  // A result is not about what is typed afterwards.
  $effect(() => {
    dependOn(drafts.all);
    test = undefined;
  });

  function send(): void {
    test = daemon.testWebhooks({
      changes: drafts.changes.filter(({ key }) => key.startsWith('notify.')),
    });
  }
</script>

<div class="test">
  <div class="tools">
    <Button does="testWebhooks" icon={Send} disabled={drafts.unreadable.length > 0} onclick={send}>
      {t('ui.settings.test.send')}
    </Button>
    <span class="small quiet">{t('ui.settings.test.about')}</span>
  </div>
  <div class="section" aria-live="polite">
    {#if test !== undefined}
      {#await test}
        <Checked tone="busy" text={t('ui.settings.test.sending')} />
      {:then { receivers }}
        {#each receivers as receiver (receiver.key)}
          <Checked tone={receiver.ok ? 'good' : 'bad'} {...describeWebhookTest(receiver, t)} />
        {/each}
      {:catch error}
        {#if error instanceof RemoteError && error.code === 'notify.no-receiver'}
          <Checked tone="warn" text={t('ui.settings.test.none')} />
        {:else}
          <Checked tone="bad" {...describeOrderFailure(error, t)} />
        {/if}
      {/await}
    {/if}
  </div>
</div>

<style>
  .test {
    padding: 0 var(--space-4) var(--space-3);
  }
  .section:not(:empty) {
    margin-top: var(--space-3);
  }
</style>
