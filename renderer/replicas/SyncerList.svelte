<!-- What `syncer replicas status` prints: each syncer, the leader, the quorum and etcd, with a hand-over. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderText } from '../../proto/status/health.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Choice from '../components/Choice.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import StateBadge from '../components/StateBadge.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted } from '../components/table/sorting.ts';
  import { getHost } from '../lib/context.ts';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import type { FollowedSyncers } from './site-syncers.svelte.ts';
  import { candidatesOf, quorumOf, quorumTones, roleTones } from './view.ts';

  const { syncers, actions: more }: { syncers: FollowedSyncers; actions?: Snippet } = $props();
  const { t } = language;
  const { daemon } = getHost();
  const resource = $derived(syncers.resource);
  const cluster = $derived(resource.value?.cluster);
  const quorum = $derived(cluster && syncers.isCurrent ? quorumOf(cluster) : 'unknown');
  const rows = $derived(
    sorted(
      syncers.rows,
      {
        node: ({ node }) => node,
        role: ({ role }) => t(`ui.replicas.role.${role}`),
        address: ({ address }) => address || undefined,
        version: ({ version }) => version || undefined,
      },
      'syncers',
    ),
  );
  const notes = $derived.by(() => {
    if (cluster === undefined || !syncers.isCurrent) return [];
    const { trouble, oneMayFail, oneMayFailText, etcd } = cluster;
    const said = (text: Text | undefined): string[] =>
      text === undefined ? [] : [renderText(text, t, clock.daemonMs)];
    const isPlain = oneMayFail === true && cluster.replicas.every((one) => one.etcd !== 'foreign');
    const reason = said(trouble ?? (isPlain ? undefined : oneMayFailText));
    if (etcd === undefined) return reason;
    const { encrypted: _, encryptedText, ...facts } = etcd;
    return [...reason, t('cli.say.cluster-etcd', facts), ...said(encryptedText)];
  });

  const candidates = $derived(cluster && syncers.isCurrent ? candidatesOf(cluster) : []);
  /** Empty: any of them. */
  let chosen = $state('');
  let isAsking = $state(false);
  let isBusy = $state(false);

  async function handOver(): Promise<void> {
    isBusy = true;
    const order = daemon.transferLeader(chosen === '' ? {} : { to: chosen });
    await carryOut(order, t, ({ to }) => t('ui.replicas.handed-over', { to }));
    await resource.refresh();
    isBusy = false;
    isAsking = false;
    chosen = '';
  }
</script>

<Card title={t('ui.replicas.title')}>
  {#snippet actions()}
    {#if candidates.length > 0}
      <Button size="low" does="transferLeader" onclick={() => (isAsking = true)}>
        {t('ui.replicas.hand-over')}
      </Button>
    {/if}
    {@render more?.()}
  {/snippet}
  {#if cluster === undefined}
    <div class="notes quiet">
      {#if resource.error !== undefined}
        <Failed
          what={t('ui.replicas.what')}
          error={resource.error}
          onretry={() => void resource.refresh()}
        />
      {/if}
      <Loading brief text={t('ui.replicas.loading')} error={resource.error} />
    </div>
  {:else}
    <table>
      <thead>
        <tr>
          <th scope="col">
            <SortButton by="node" list="syncers" text={t('ui.replicas.column.node')} />
          </th>
          <th scope="col">
            <SortButton by="role" list="syncers" text={t('ui.replicas.column.role')} />
          </th>
          <th scope="col" class="wide">
            <SortButton by="address" list="syncers" text={t('ui.replicas.column.address')} />
          </th>
          <th scope="col" class="wide">
            <SortButton by="version" list="syncers" text={t('ui.replicas.column.version')} />
          </th>
        </tr>
      </thead>
      <tbody>
        {#each rows as { node, isSelf, role, address, version } (node)}
          <tr>
            <th scope="row">
              {node}
              {#if isSelf}<span class="tag">{t('ui.replicas.this')}</span>{/if}
            </th>
            <td>
              <StateBadge
                tone={roleTones[role]}
                word={t(`ui.replicas.role.${role}`)}
                calm={role !== 'leads'}
              />
            </td>
            <td class="wide words second">{address || '–'}</td>
            <td class="wide second">{version || '–'}</td>
          </tr>
        {/each}
      </tbody>
    </table>
    <div class="notes">
      <StateBadge tone={quorumTones[quorum]} word={t(`ui.replicas.quorum.${quorum}`)} />
      {#each notes as note (note)}<p class="small quiet">{note}</p>{/each}
    </div>
  {/if}
</Card>

{#if isAsking}
  {@const leader = cluster?.leader ?? ''}
  <Dialog
    title={t('ui.replicas.hand-over-title', { leader })}
    verb={t('ui.replicas.hand-over-verb')}
    busy={isBusy}
    onconfirm={() => void handOver()}
    oncancel={() => (isAsking = false)}
  >
    <p>{t('ui.replicas.hand-over-about', { leader })}</p>
    <Choice
      label={t('ui.replicas.hand-over-to')}
      value={chosen}
      options={[
        { value: '', text: t('ui.replicas.hand-over-any') },
        ...candidates.map(({ node, self }) => ({
          value: node,
          text: self ? `${node} · ${t('ui.replicas.this')}` : node,
        })),
      ]}
      onchange={(node: string) => (chosen = node)}
      shown
    />
  </Dialog>
{/if}

<style>
  .notes {
    display: flex;
    flex-direction: column;
    align-items: flex-start;
    gap: var(--space-1);
    padding: var(--space-3) var(--space-4);
    border-top: 1px solid var(--line);
  }
  .tag {
    margin-inline-start: var(--space-1);
  }
</style>
