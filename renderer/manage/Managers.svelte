<!-- The members of the pool that may manage this site, with their roles. -->
<script lang="ts">
  import { roles, type Role } from '../../proto/control/roles.ts';
  import type { Manager } from '../../proto/gen/syncer/control/v1/control.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Choice from '../components/Choice.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Time from '../components/Time.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut, noteFailure } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { ownSite, shownSite } from './names.ts';

  const { t } = language;
  const { daemon } = getHost();
  const list = new Resource(() => daemon.managers({}));
  const site = $derived(shownSite());
  const pool = $derived(daemonState.state?.pool);
  const members = $derived(
    [...(pool?.workstations?.names ?? []), ...(pool?.sites ?? [])].filter((name) => name !== site),
  );
  let member = $state('');
  let role = $state<Role>('viewer');
  /** The grant that waits for consent. It is given to the key that is shown. */
  let planned = $state.raw<Pick<Manager, 'site' | 'role' | 'key'> | undefined>();
  let revoking = $state<string | undefined>();

  $effect(() => {
    dependOn(daemonState.pulse);
    void list.refresh();
  });

  async function plan(): Promise<void> {
    const wanted = { site: member, role };
    try {
      const { key } = await daemon.allowManager({ ...wanted, dryRun: true, key: '' });
      planned = { ...wanted, key };
    } catch (error) {
      noteFailure(error, t);
    }
  }

  async function send(order: Promise<unknown>, said: string): Promise<void> {
    [planned, revoking] = [undefined, undefined];
    if (await carryOut(order, t, () => said)) member = '';
    await list.refresh();
  }
</script>

{#snippet lockOut(manager: string)}
  {#if manager === ownSite()}
    <p class="note" data-tone="warn">{t('ui.managers.self', { manager, site })}</p>
  {/if}
{/snippet}

<Card title={t('ui.section.managers')} padded>
  <p class="small quiet">{t('ui.managers.about')}</p>
  {#if list.error !== undefined}
    <Failed
      what={t('ui.section.managers')}
      error={list.error}
      shownSinceMs={list.loadedMs}
      onretry={() => void list.refresh()}
    />
  {/if}
  {#if list.value?.managers.length === 0}
    <p>{t('ui.managers.none')}</p>
  {:else if list.value !== undefined}
    <div class="scroll-x">
      <table>
        <thead>
          <tr>
            <th>{t('ui.managers.member')}</th>
            <th>{t('ui.tokens.role')}</th>
            <th>{t('ui.managers.since')}</th>
            <th><span class="spoken">{t('ui.managers.revoke')}</span></th>
          </tr>
        </thead>
        <tbody>
          {#each list.value.managers as manager (manager.key)}
            <tr>
              <td>
                {manager.site}
                {#if !manager.inPool}<span class="tag">{t('ui.managers.gone')}</span>{/if}
              </td>
              <td>{t(`ui.role.${manager.role as Role}`)}</td>
              <td>
                <Time timeMs={manager.createdMs} />
                {#if manager.by?.name}· {manager.by.name}{/if}
              </td>
              <td>
                <Button kind="quiet" does="revokeManager" onclick={() => (revoking = manager.site)}>
                  {t('ui.managers.revoke')} …<span class="spoken">{manager.site}</span>
                </Button>
              </td>
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
  {/if}
  {#if pool !== undefined && pool.standing !== 'closed'}
    <p class="note">{t('errors.manage.no-pool.text')} {t('errors.manage.no-pool.remedy')}</p>
  {:else if access.may('allowManager')}
    <div class="tools">
      <Choice
        label={t('ui.managers.member')}
        shown
        value={member}
        options={['', ...members].map((value) => ({
          value,
          text: value || t('ui.managers.choose'),
        }))}
        onchange={(value: string) => (member = value)}
      />
      <Choice
        label={t('ui.tokens.role')}
        shown
        value={role}
        options={roles.map((value) => ({ value, text: t(`ui.role.${value}`) }))}
        onchange={(value: Role) => (role = value)}
      />
      <Button does="allowManager" disabled={member === ''} onclick={() => void plan()}>
        {t('ui.managers.allow')} …
      </Button>
    </div>
  {/if}
</Card>

{#if planned !== undefined}
  {@const grant = { ...planned, dryRun: false }}
  {@const values = { manager: grant.site, role: grant.role, site }}
  <Dialog
    title={t('ui.managers.allow-title', values)}
    verb={t('ui.managers.allow')}
    onconfirm={() => void send(daemon.allowManager(grant), t('ui.managers.allowed', values))}
    oncancel={() => (planned = undefined)}
  >
    <p>{t('ui.managers.may', values)}</p>
    <dl class="pairs">
      <dt>{t('ui.tokens.role')}</dt>
      <dd>{t(`ui.role.${grant.role as Role}`)}</dd>
      <dt>{t('ui.managers.key')}</dt>
      <dd><code>{grant.key}</code></dd>
    </dl>
    {#if grant.role !== 'administrator'}{@render lockOut(grant.site)}{/if}
  </Dialog>
{:else if revoking !== undefined}
  {@const values = { manager: revoking, site }}
  <Dialog
    title={t('ui.managers.revoke-title', values)}
    verb={t('ui.managers.revoke')}
    danger
    typed={revoking === ownSite() ? site : ''}
    typedLabel={t('ui.clusters.leave-type', { node: site })}
    onconfirm={() =>
      void send(daemon.revokeManager({ site: values.manager }), t('ui.managers.revoked', values))}
    oncancel={() => (revoking = undefined)}
  >
    <p>{t('ui.managers.revoke-about')}</p>
    {@render lockOut(revoking)}
  </Dialog>
{/if}

<style>
  table {
    --cell-inset: 0;
  }
</style>
