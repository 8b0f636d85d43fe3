<!-- The members of the pool that may manage this site, with their roles. -->
<script lang="ts">
  import { roles, type Role } from '../../proto/control/roles.ts';
  import type { AnyAction } from '../../proto/actions/action.ts';
  import { allowManager, revokeManager } from '../../proto/actions/managers.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Choice from '../components/Choice.svelte';
  import Failed from '../components/Failed.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted } from '../components/table/sorting.ts';
  import Time from '../components/Time.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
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
  const rows = $derived(
    sorted(
      list.value?.managers ?? [],
      {
        member: (manager) => manager.site,
        role: (manager) => roles.indexOf(manager.role as Role),
        since: ({ createdMs }) => createdMs,
      },
      'managers',
    ),
  );
  let member = $state('');
  let role = $state<Role>('viewer');
  let action = $state.raw<AnyAction>();

  $effect(() => {
    dependOn(daemonState.pulse);
    void list.refresh();
  });

  const grantOf = (name: string) => ({ member: name, isSender: name === ownSite() });
  function onclose(): void {
    [action, member] = [undefined, ''];
    void list.refresh();
  }
</script>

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
            <th><SortButton by="member" list="managers" text={t('ui.managers.member')} /></th>
            <th><SortButton by="role" list="managers" text={t('ui.tokens.role')} /></th>
            <th><SortButton by="since" list="managers" text={t('ui.managers.since')} /></th>
            <th><span class="spoken">{t('ui.managers.revoke')}</span></th>
          </tr>
        </thead>
        <tbody>
          {#each rows as manager (manager.key)}
            <tr>
              <td>
                {manager.site}
                {#if !manager.inPool}<span class="tag">{t('ui.managers.gone')}</span>{/if}
                {#if manager.isSuspended}<span class="tag">{t('ui.tokens.suspended')}</span>{/if}
              </td>
              <td>{t(`ui.role.${manager.role as Role}`)}</td>
              <td>
                <Time timeMs={manager.createdMs} />
                {#if manager.by?.name}· {manager.by.name}{/if}
              </td>
              <td>
                <Button
                  kind="quiet"
                  does="revokeManager"
                  onclick={() => (action = revokeManager(grantOf(manager.site)))}
                >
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
      <Button
        does="allowManager"
        disabled={member === ''}
        onclick={() =>
          (action = allowManager({ ...grantOf(member), role, key: '', showsKey: true }))}
      >
        {t('ui.managers.allow')} …
      </Button>
    </div>
  {/if}
</Card>

{#if action !== undefined}<ActionDialog {action} {onclose} />{/if}

<style>
  table {
    --cell-inset: 0;
  }
</style>
