<!-- From three syncers to one. Asks which machine stays, and proposes the one that the site began with. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import { backToOne } from '../../proto/actions/back-to-one.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import Choice from '../components/Choice.svelte';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { target } from '../lib/target.ts';
  import { unsaved } from '../lib/unsaved.svelte.ts';
  import type { SiteSyncers } from './view.ts';

  const props: { syncers: SiteSyncers; onclose: () => void } = $props();
  const { t } = language;
  const { cluster, setup } = untrack(() => props.syncers);
  const original = setup?.place?.original;
  // Only a manager reaches the other machines.
  const isFree = target !== undefined && target.node === undefined;
  const nodes = cluster.replicas.flatMap(({ node, self, status }) =>
    self || (isFree && status === 'alive') ? node : [],
  );
  let stays = $state(nodes.find((node) => node === original) ?? cluster.node);

  /** While that machine restarts, the window would show one of those that are about to leave. */
  function shownAt(node: string): ReturnType<typeof backToOne> {
    const action = backToOne(node);
    return {
      ...action,
      async apply(site, plan) {
        unsaved.switching = node;
        daemonState.expectsRestart = true;
        if (node !== daemonState.state?.identity?.node) daemonState.reconnect();
        try {
          return await action.apply(site, plan);
        } finally {
          unsaved.switching = undefined;
          daemonState.expectsRestart = false;
        }
      },
    };
  }
</script>

<ActionDialog action={shownAt(stays)} onclose={props.onclose}>
  <Choice
    label={t('action.back-to-one.stays')}
    value={stays}
    options={nodes.map((node) => ({
      value: node,
      text: t('action.back-to-one.choice', { node, isOriginal: node === original }),
    }))}
    onchange={(node: string) => (stays = node)}
    shown
  />
</ActionDialog>
