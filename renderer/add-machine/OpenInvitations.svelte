<!-- The invitations of this site that still work, if there are any. -->
<script lang="ts">
  import type { OpenInvitation } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted } from '../components/table/sorting.ts';
  import Time from '../components/Time.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { followInvitations } from './invitations.svelte.ts';

  const { t } = language;
  const { daemon } = getHost();
  const list = followInvitations(() => daemon);
  const invitations = $derived(
    sorted(
      list.value?.invitations ?? [],
      {
        id: ({ id }) => id,
        admits: ({ limited, replica }) => t('invitations.kind', { limited, replica }),
        used: ({ usedBy }) => usedBy.length,
        until: ({ expiresMs }) => expiresMs,
        node: ({ node }) => node,
      },
      'invitations',
    ),
  );
  const missing = $derived(list.value?.missingReplicas ?? []);
  const listed = (names: readonly string[]): string => names.join(t('ui.app.list-separator'));
  let revoking = $state<string>();

  async function revoke(id: string): Promise<void> {
    revoking = undefined;
    await carryOut(daemon.revokeInvitation({ id }), t, ({ usedBy }: OpenInvitation) =>
      t('invitations.revoked', { id, count: usedBy.length, sites: listed(usedBy) }),
    );
    await list.refresh();
  }
</script>

{#if invitations.length + missing.length > 0}
  <Card title={t('ui.invite.open')}>
    {#if list.error !== undefined}
      <Failed
        what={t('ui.invite.open')}
        error={list.error}
        shownSinceMs={list.loadedMs}
        onretry={() => void list.refresh()}
      />
    {/if}
    {#if invitations.length > 0}
      <div class="scroll-x">
        <table>
          <thead>
            <tr>
              {#each ['id', 'admits', 'used', 'until', 'node'] as const as column (column)}<th>
                  <SortButton by={column} list="invitations" text={t(`invitations.${column}`)} />
                </th>{/each}
              <th><span class="spoken">{t('ui.invite.revoke')}</span></th>
            </tr>
          </thead>
          <tbody>
            {#each invitations as { id, limited, replica, uses, usedBy, expiresMs, node }, at (at)}
              <tr>
                <td><code>{id}</code></td>
                <td>{t('invitations.kind', { limited, replica })}</td>
                <td>
                  <span class="num">{usedBy.length}/{uses}</span>
                  <span class="quiet">{listed(usedBy)}</span>
                </td>
                <td><Time timeMs={expiresMs} /></td>
                <td>{node}</td>
                <td>
                  <Button
                    kind="quiet"
                    size="low"
                    does="revokeInvitation"
                    onclick={() => (revoking = id)}
                  >
                    {t('ui.invite.revoke')} …<span class="spoken">{id}</span>
                  </Button>
                </td>
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
    {/if}
    {#if missing.length > 0}<p class="small quiet">
        {t('invitations.missing', { nodes: listed(missing) })}
      </p>{/if}
  </Card>
{/if}

{#if revoking !== undefined}
  {@const id = revoking}
  <Dialog
    title={t('ui.invite.revoke-title', { id })}
    verb={t('ui.invite.revoke')}
    danger
    onconfirm={() => void revoke(id)}
    oncancel={() => (revoking = undefined)}
  >
    <p>{t('ui.invite.revoke-about')}</p>
  </Dialog>
{/if}

<style>
  p.small {
    padding: var(--space-2) var(--space-4);
  }
</style>
