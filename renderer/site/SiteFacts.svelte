<!-- The line below the name of a site: its registry, its syncers, and how it is reached. -->
<script lang="ts">
  import Lock from '@lucide/svelte/icons/lock';
  import LockOpen from '@lucide/svelte/icons/lock-open';
  import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderText } from '../../proto/status/health.ts';
  import { isLimited } from '../../proto/status/limited.ts';
  import { ownRouteText, ownSyncers, type SiteState } from '../../proto/status/site-state.ts';
  import SyncerDots from '../components/SyncerDots.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { registryText } from '../sites/site-list.ts';

  interface Props {
    name: string;
    /** `undefined` for this site. */
    site: SiteState | undefined;
    current: State;
  }
  const { name, site, current }: Props = $props();
  const { t } = language;
  const syncers = $derived(site?.syncers ?? ownSyncers(current));
  const leader = $derived(syncers.find(({ leads }) => leads)?.name);
  const registry = $derived(
    site === undefined
      ? registryText(current.registry?.kind, current.registry?.version)
      : registryText(site.peer?.registryKind, site.peer?.registryVersion),
  );
  const route = $derived(site === undefined ? ownRouteText(current.identity) : site.route);
  /** The first site on the way. */
  const next = $derived(site === undefined ? current.identity?.uplink?.site : site.peer?.relay);
  const encryption = $derived.by(() => {
    if (['closed', 'own'].includes(current.pool?.standing ?? '')) return 'mutual';
    const member = current.members?.members.find(({ cluster }) => cluster === name);
    const tag = member?.tags['syncer-tls-enabled'];
    return tag === undefined ? undefined : tag === 'true' ? 'tls' : 'none';
  });
</script>

<ul>
  <li>{registry || t('ui.site.registry-unknown')}</li>
  {#if syncers.length > 0}
    <li>
      <SyncerDots {syncers} decorative />
      {t('ui.topology.dots', {
        count: syncers.length,
        silent: syncers.filter(({ answers }) => !answers).length,
        leader: leader ?? '',
        led: leader !== undefined,
      })}
    </li>
  {/if}
  {#if encryption !== undefined}
    {@const Icon = encryption === 'none' ? LockOpen : Lock}
    <li><Icon size={13} />{t(`ui.site.encryption.${encryption}`)}</li>
  {/if}
  {#if isLimited(current, name)}<li title={t('invitations.limited-about')}>
      {t('ui.add.limited')}
    </li>{/if}
  {#if route !== undefined}
    {@const text = renderText(route, t, 0)}
    <li>
      {#if next === undefined}{text}{:else}
        <a href={formatRoute({ page: 'site', query: { name: next } })}>{text}</a>
      {/if}
    </li>
  {/if}
</ul>

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-2);
    padding: 0;
  }
  li {
    display: flex;
    align-items: center;
    gap: 6px;
    overflow-wrap: anywhere;
  }
  li:not(:last-child)::after {
    content: '·' / '';
    margin-inline-start: 2px;
  }
</style>
