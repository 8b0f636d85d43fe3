<!-- Takes this site into the pool of another one, by the code from there. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import CodeField from '../wizard/CodeField.svelte';
  import { readInviteCode } from '../wizard/invitation.ts';

  const { t } = language;
  const { daemon } = getHost();
  let typed = $state('');
  let confirmedCode = $state<string>();
  let busy = $state(false);
  /** Nobody joins before they have seen whom. */
  const isReady = $derived(!busy && confirmedCode === readInviteCode(typed));

  async function join(): Promise<void> {
    if (!isReady) return;
    busy = true;
    const isIn = await carryOut(daemon.joinPool({ code: readInviteCode(typed) }), t, ({ site }) =>
      t('ui.invite.joined', { site }),
    );
    busy = false;
    if (isIn) typed = '';
  }
</script>

<Card title={t('ui.invite.join-title')} padded>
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
      {busy ? t('ui.invite.joining') : t('ui.invite.join')}
    </Button>
  </form>
</Card>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 480px) max-content;
    align-items: start;
    gap: var(--space-2);
  }
</style>
