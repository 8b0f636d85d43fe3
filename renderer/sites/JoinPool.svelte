<!-- Takes this site into the pool of another one, by the code from there. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Outcome from '../components/Outcome.svelte';
  import Switch from '../components/Switch.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Step } from '../lib/step.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import CodeField from '../wizard/CodeField.svelte';
  import { readInviteCode } from '../wizard/invitation.ts';

  const { isMember }: { isMember: boolean } = $props();

  const { t } = language;
  const { daemon } = getHost();
  let typed = $state('');
  let confirmedCode = $state<string>();
  let leavePool = $state(false);
  const step = new Step();
  /** Nobody joins before they have seen whom. */
  const isReady = $derived(!step.isBusy && confirmedCode === readInviteCode(typed));

  async function join(): Promise<void> {
    if (!isReady) return;
    const request = { code: readInviteCode(typed), ...(leavePool && { leavePool }) };
    await step.run(
      daemon.joinPool(request).then(({ site, newAddress: address }) => {
        toasts.done(
          address === undefined
            ? t('ui.invite.joined', { site })
            : t('cli.say.join-new-address', { site, address }),
        );
        typed = '';
      }),
    );
  }
</script>

<Card title={t('ui.invite.join-title')} padded>
  {#if isMember}<p class="quiet">{t('ui.invite.join-as-member')}</p>{/if}
  <form
    onsubmit={(event) => {
      event.preventDefault();
      void join();
    }}
  >
    <div>
      <CodeField bind:value={typed} onconfirmed={(code: string) => (confirmedCode = code)} />
    </div>
    <Button size="high" does="joinPool" disabled={!isReady} onclick={() => void join()}>
      {step.isBusy ? t('ui.invite.joining') : t('ui.invite.join')}
    </Button>
  </form>
  <Outcome {step} />
  {#if isMember}
    <label>
      <Switch checked={leavePool} onchange={(checked: boolean) => (leavePool = checked)} />
      {t('cli.option.join-leave-pool')}
    </label>
  {/if}
</Card>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 480px) max-content;
    align-items: start;
    gap: var(--space-2);
  }
  p {
    margin-bottom: var(--space-3);
  }
  label {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    margin-top: var(--space-3);
  }
</style>
