<!-- What a person can do with a site. Whatever removes something is in the last menu, apart from the pause. -->
<script lang="ts">
  import type { Peer, State } from '../../proto/gen/syncer/control/v1/control.ts';
  import { retire } from '../../proto/actions/retire.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { callDialogs } from '../calls/dialogs.svelte.ts';
  import { callsActions } from '../calls/view.ts';
  import { mayExpel } from '../../proto/status/limited.ts';
  import Button from '../components/Button.svelte';
  import Menu from '../components/Menu.svelte';
  import type { MenuItem } from '../components/menu.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, router } from '../lib/router.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';
  import { machineOffers } from '../machines/dialogs.svelte.ts';
  import { ownSite } from '../manage/names.ts';
  import ExpelDialog from './ExpelDialog.svelte';
  import LeaveDialog from './LeaveDialog.svelte';
  import PauseMenu from './PauseMenu.svelte';
  import RenameDialog from './RenameDialog.svelte';

  interface Props {
    name: string;
    /** `undefined` for this site. */
    peer: Peer | undefined;
    current: State;
  }
  const { name, peer, current }: Props = $props();
  const { t } = language;
  let dialog = $state<'expel' | 'retire' | 'leave' | 'rename' | undefined>();
  const onclose = (): void => (dialog = undefined);
  const count = $derived(peer === undefined ? current.figures?.nativeServices : peer.services);

  function retired({ left }: { left: { copies: number } }): void {
    if (left.copies > 0) return;
    toasts.done(t('ui.site.retire.done', { site: name }));
    router.go('clusters');
  }

  const items = $derived.by((): MenuItem[] => {
    const activity = {
      text: t('ui.page.activity'),
      onselect: () => router.go('activity', { cluster: peer?.cluster ?? '' }),
    };
    const opening = (which: NonNullable<typeof dialog>, verb: string) => ({
      text: `${verb} …`,
      danger: true,
      divided: true,
      onselect: () => (dialog = which),
    });
    const isClosed = current.pool?.standing === 'closed';
    if (peer === undefined) {
      const hint = t('ui.site.leave-hint', { node: current.identity?.node ?? '' });
      return [
        activity,
        {
          text: `${t('ui.site.rename.do')} …`,
          hint: t('ui.site.rename.hint', { possible: isClosed }),
          disabled: !isClosed,
          does: 'renameSite',
          onselect: () => (dialog = 'rename'),
        },
        { ...opening('leave', t('ui.clusters.leave')), hint, danger: false, does: 'leave' },
      ];
    }
    const isConnected = peer.link === 'connected';
    return [
      activity,
      ...callsActions(current, name).map((action): MenuItem => ({
        text: `${t('ui.calls.verb', { action })} …`,
        does: 'changeCalls',
        onselect: () => (callDialogs.change = { action, site: name }),
      })),
      ...(isClosed && name !== ownSite() ? machineOffers(name) : []),
      {
        ...opening('expel', t('ui.expel.do')),
        hint: mayExpel(current, name)
          ? t('ui.site.expel-hint', { possible: isClosed })
          : t('invitations.limited-about'),
        disabled: !isClosed || !mayExpel(current, name),
        does: 'expel',
      },
      {
        ...opening('retire', t('ui.site.retire.do')),
        hint: t('ui.site.retire.hint', { possible: !isConnected }),
        disabled: isConnected,
        divided: false,
        does: 'closeSite',
      },
    ];
  });
</script>

{#if peer?.unheard !== true}
  <Button href={formatRoute({ page: 'services', query: { cluster: name } })}>
    {t('ui.site.services', { count: count ?? 0 })}
  </Button>
  <PauseMenu
    site={peer?.cluster ?? ''}
    isPaused={peer?.paused ?? current.figures?.pausedAll === true}
  />
{/if}
<Menu compact label={t('ui.site.actions', { site: name })} {items} />

{#if dialog === 'expel'}
  <ExpelDialog site={name} {onclose} />
{:else if dialog === 'retire'}
  <ActionDialog action={retire(name)} ondone={retired} {onclose} />
{:else if dialog === 'rename'}
  <RenameDialog site={name} {onclose} />
{:else if dialog === 'leave'}
  <LeaveDialog {onclose} />
{/if}
