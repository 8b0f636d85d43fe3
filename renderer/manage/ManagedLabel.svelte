<!-- Says in the top bar which managed site is shown, from where, and with which role. -->
<script lang="ts">
  import { isRole } from '../../proto/control/roles.ts';
  import { access } from '../lib/access.svelte.ts';
  import { clock, daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import { manager, ownSite, shownPlace } from './names.ts';

  const { t } = language;
  const role = $derived(access.person?.role ?? '');
  const { connection } = $derived(daemonState);
  const isRefused = $derived(
    connection.state === 'lost' && connection.error?.code === 'manage.refused',
  );

  /** The manager's own connections count towards the causes, and a stream of them would hold a further connection. */
  const refreshMs = 3_000;
  const occasion = $derived(Math.floor(clock.daemonMs / refreshMs));
  $effect(() => {
    dependOn(connection, occasion);
    void manager.refresh();
  });
</script>

<span class="managed truncate">
  <b>{shownPlace()}</b>
  {#if !isRefused}
    {#if ownSite() !== ''}· {t('ui.manage.from', { manager: ownSite() })}{/if}
    {#if isRole(role)}· {t(`ui.role.${role}`)}{/if}
  {/if}
</span>

<style>
  .managed {
    margin-inline-end: var(--space-1);
    padding-inline-end: var(--space-3);
    border-inline-end: 1px solid var(--accent-line);
    color: var(--accent);
  }
</style>
