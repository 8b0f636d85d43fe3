<!-- Closes an open pool site by site. Lists sites without a certificate, and the command to run there. -->
<script lang="ts">
  import type { SecureResponse } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Notice from '../components/Notice.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { goSites } from '../lib/go-sites.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { stateLabel } from '../lib/labels.ts';

  const { t } = language;
  const { daemon } = getHost();
  let busy = $state(false);
  let finishing = $state(false);
  let outcome = $state.raw<SecureResponse | undefined>();

  const pool = $derived(daemonState.state?.pool);
  /** The daemon restarts after the first codes. Until it is back, its last answer is used. */
  const isClosing = $derived(pool?.standing === 'closing' || outcome !== undefined);
  const waiting = $derived(
    pool?.standing === 'closing' ? pool.waiting : (outcome?.pool?.waiting ?? []),
  );
  const codes = $derived(
    (outcome?.invitations ?? []).filter(
      ({ node, site }) => waiting.includes(node) || waiting.includes(site),
    ),
  );
  /** Other programs of the pool never have a certificate; further syncers of a site are invited there. */
  const others = $derived(
    outcome === undefined
      ? []
      : waiting.filter((name) => !codes.some(({ node, site }) => name === node || name === site)),
  );
  const list = (names: readonly string[]): string => names.join(t('ui.app.list-separator'));
  const way = $derived(
    goSites().length === 0 ? t('ui.pool.way') : t('ui.pool.way-go', { names: list(goSites()) }),
  );

  async function secure(finish: boolean): Promise<void> {
    finishing = false;
    busy = true;
    const order = daemon.secure({ finish }).then((answer) => (outcome = answer));
    await carryOut(order, t, ({ pool: after }) =>
      after?.standing === 'closed' ? t('ui.pool.closed') : t('ui.pool.codes-made'),
    );
    busy = false;
  }
</script>

{#if pool?.standing === 'open' || pool?.standing === 'closing'}
  <Notice
    tone="warn"
    word={stateLabel('warning')}
    text={isClosing
      ? t('ui.pool.closing', { count: waiting.length, names: list(waiting) })
      : t('ui.pool.open')}
    remedy={isClosing ? '' : way}
  >
    {#snippet actions()}
      {#if codes.length === 0 && (waiting.length > 0 || !isClosing)}
        <Button does="secure" kind="main" disabled={busy} onclick={() => void secure(false)}>
          {isClosing ? t('ui.pool.show-codes') : t('ui.pool.close')}
        </Button>
      {/if}
    {/snippet}
    {#if codes.length > 0}
      <ul>
        {#each codes as { site, node, code } (node)}
          {@const line = `syncer join ${code}`}
          <li>
            <b>{t('ui.pool.run-at', { site })}</b>
            <code>{line}</code>
            <Button onclick={() => void copyText(line, t)}>
              {t('ui.do.copy')}<span class="spoken">{site}</span>
            </Button>
          </li>
        {/each}
      </ul>
    {/if}
    {#if others.length > 0 && access.may('secure')}
      <p class="others">
        {t('ui.pool.others', { names: list(others) })}
        <Button kind="danger" disabled={busy} onclick={() => (finishing = true)}>
          {t('ui.pool.finish')} …
        </Button>
      </p>
    {/if}
  </Notice>
{/if}
{#if finishing}
  <Dialog
    title={t('ui.pool.finish-title')}
    verb={t('ui.pool.finish')}
    danger
    onconfirm={() => void secure(true)}
    oncancel={() => (finishing = false)}
  >
    <p>{t('ui.pool.finish-about', { count: waiting.length, names: list(waiting) })}</p>
  </Dialog>
{/if}

<style>
  ul {
    display: grid;
    gap: var(--space-2);
    padding: var(--space-2) 0;
    list-style: none;
  }
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) max-content;
    align-items: center;
    gap: 2px var(--space-3);
  }
  li b {
    grid-column: 1 / -1;
    font-weight: 600;
  }
  .others {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2);
  }
</style>
