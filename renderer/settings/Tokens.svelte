<!-- The tokens for remote access to this syncer, with their roles. -->
<script lang="ts">
  import { roles, type Role } from '../../proto/control/roles.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Choice from '../components/Choice.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted } from '../components/table/sorting.ts';
  import Outcome from '../components/Outcome.svelte';
  import Time from '../components/Time.svelte';
  import { getHost } from '../lib/context.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { Step } from '../lib/step.svelte.ts';

  const { t } = language;
  const { daemon } = getHost();
  const dayMs = 86_400_000;
  const validities = ['7', '90', '365', 'endless'] as const;
  const tokens = new Resource(() => daemon.tokens({}));
  const step = new Step();
  let name = $state('');
  let role = $state<Role>('viewer');
  let days = $state<(typeof validities)[number]>('90');
  let made = $state<{ readonly name: string; readonly secret: string } | undefined>();
  let leaving = $state<string | undefined>();
  void tokens.refresh();
  const rows = $derived(
    sorted(
      tokens.value?.tokens ?? [],
      {
        name: (token) => token.name,
        role: (token) => roles.indexOf(token.role as Role),
        ends: ({ expiresMs }) => expiresMs ?? Infinity,
        used: ({ usedMs }) => usedMs ?? 0,
      },
      'tokens',
    ),
  );

  async function create(): Promise<void> {
    const life = days === 'endless' ? {} : { forMs: Number(days) * dayMs };
    const asked = name.trim();
    const order = daemon.createToken({ name: asked, role, ...life });
    await step.run(
      order.then(({ secret }) => {
        made = { name: asked, secret };
        name = '';
      }),
    );
    await tokens.refresh();
  }

  async function withdraw(which: string): Promise<void> {
    leaving = undefined;
    await carryOut(daemon.withdrawToken({ name: which }), t, () =>
      t('ui.tokens.withdrawn', { name: which }),
    );
    await tokens.refresh();
  }
</script>

<Card title={t('ui.tokens.title')} padded>
  <p class="small quiet">{t('ui.tokens.about')}</p>
  {#if tokens.error !== undefined}
    <Failed
      what={t('ui.tokens.title')}
      error={tokens.error}
      onretry={() => void tokens.refresh()}
    />
  {/if}
  {#if tokens.value !== undefined && tokens.value.tokens.length > 0}
    <div class="scroll-x">
      <table>
        <thead>
          <tr>
            <th><SortButton by="name" list="tokens" text={t('ui.tokens.name')} /></th>
            <th><SortButton by="role" list="tokens" text={t('ui.tokens.role')} /></th>
            <th><SortButton by="ends" list="tokens" text={t('ui.tokens.ends')} /></th>
            <th><SortButton by="used" list="tokens" text={t('ui.tokens.used')} /></th>
            <th><span class="spoken">{t('ui.tokens.withdraw')}</span></th>
          </tr>
        </thead>
        <tbody>
          {#each rows as token (token.name)}
            <tr>
              <td class="name">{token.name}</td>
              <td>{t(`ui.role.${token.role as Role}`)}</td>
              <td>
                {#if token.isSuspended}{t('ui.tokens.suspended')}
                {:else if token.expiresMs === undefined}{t('ui.tokens.endless')}
                {:else if token.expiresMs <= clock.daemonMs}{t('ui.tokens.over')}
                {:else}<Time timeMs={token.expiresMs} as="left" />{/if}
              </td>
              <td>
                {#if token.usedMs === undefined}{t('ui.tokens.unused')}
                {:else}<Time timeMs={token.usedMs} />{/if}
              </td>
              <td>
                <Button kind="quiet" does="withdrawToken" onclick={() => (leaving = token.name)}>
                  {t('ui.tokens.withdraw')}<span class="spoken">{token.name}</span>
                </Button>
              </td>
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
  {/if}
  <form
    class="tools"
    onsubmit={(event) => {
      event.preventDefault();
      void create();
    }}
  >
    <label>
      <span>{t('ui.tokens.name')}</span>
      <input
        bind:value={name}
        placeholder={t('ui.tokens.example')}
        autocomplete="off"
        spellcheck="false"
      />
    </label>
    <Choice
      label={t('ui.tokens.role')}
      shown
      value={role}
      options={roles.map((value) => ({ value, text: t(`ui.role.${value}`) }))}
      onchange={(value: Role) => (role = value)}
    />
    <Choice
      label={t('ui.tokens.ends')}
      shown
      value={days}
      options={validities.map((value) => ({
        value,
        text: value === 'endless' ? t('ui.tokens.endless') : t('ui.tokens.days', { days: value }),
      }))}
      onchange={(value: (typeof validities)[number]) => (days = value)}
    />
    <Button does="createToken" disabled={name.trim() === ''} onclick={() => void create()}>
      {t('ui.tokens.make')}
    </Button>
  </form>
  <Outcome {step} />
</Card>

{#if made !== undefined}
  {@const { secret } = made}
  <!-- It exists: there is nothing to cancel. -->
  <Dialog title={t('ui.tokens.made', { name: made.name })} oncancel={() => (made = undefined)}>
    <p>{t('ui.tokens.once')}</p>
    <div class="tools">
      <code class="secret">{secret}</code>
      <Button kind="main" onclick={() => void copyText(secret, t)}>{t('ui.do.copy')}</Button>
    </div>
  </Dialog>
{:else if leaving !== undefined}
  {@const which = leaving}
  <Dialog
    title={t('ui.tokens.ask', { name: which })}
    verb={t('ui.tokens.withdraw')}
    danger
    onconfirm={() => void withdraw(which)}
    oncancel={() => (leaving = undefined)}
  >
    <p>{t('ui.tokens.at-once')}</p>
  </Dialog>
{/if}

<style>
  .name,
  .secret {
    overflow-wrap: anywhere;
    white-space: normal;
  }
  table {
    --cell-inset: 0;
  }
  label {
    display: inline-flex;
    align-items: center;
    gap: var(--space-2);
  }
</style>
