// Restarts the syncers of a site, one at a time, and the leader last.

import { listOf } from '../control/held-facts.ts';
import type { Text } from '../gen/syncer/control/v1/control.ts';
import { renderText } from '../status/health.ts';
import { defineAction, type Daemon, type Site } from './action.ts';
import { nodesOf, syncersOf } from './syncers.ts';
import { throughRestart, waitForDaemon } from './wait.ts';

export const restart = () =>
  defineAction({
    method: 'restart',
    heading: (t) => ({
      title: t('action.restart.title'),
      about: t('action.restart.about'),
      verb: t('desktop.tray.restart'),
    }),
    plan: syncersOf,
    describe(syncers, t) {
      const running = nodesOf(syncers.filter(({ daemon }) => daemon)).toReversed();
      const away = nodesOf(syncers.filter(({ daemon }) => !daemon));
      return {
        lines: [t('action.restart.plan', { count: running.length, nodes: listOf(running, t) })],
        warnings: away.length > 0 ? [t('action.unreached', { nodes: listOf(away, t) })] : [],
      };
    },
    async apply(site, syncers) {
      const restarted: string[] = [];
      let missing: string | undefined;
      let undone: Text | undefined;
      for (const { node, daemon } of syncers.toReversed()) {
        if (daemon === undefined || site.interrupt?.aborted === true) continue;
        // The way to it may lead through a site that has just restarted.
        const before = await waitForDaemon(site, () => daemon.cluster({}));
        const wasUndone = (await undoneChange(site, daemon)) !== undefined;
        site.onProgress?.((t) => t('cli.fleet.restarting', { node }));
        const { isBack } = await throughRestart({ ...site, daemon }, () => daemon.restart({}));
        const needsQuorum = node !== syncers[0].node && before?.leader !== undefined;
        if (!isBack || (needsQuorum && !(await waitForDaemon(site, () => hasRejoined(daemon))))) {
          missing = node;
          break;
        }
        restarted.push(node);
        undone = wasUndone ? undefined : await undoneChange(site, daemon);
        if (undone !== undefined) break;
      }
      const left = nodesOf(syncers).filter((one) => one !== missing && !restarted.includes(one));
      return { node: syncers[0].node, restarted, missing, undone, left };
    },
    report: ({ restarted, missing, undone, left }, t) => ({
      isIncomplete: missing !== undefined || undone !== undefined || left.length > 0,
      lines: [
        ...(restarted.length > 0
          ? [t('action.restart.done', { count: restarted.length, nodes: listOf(restarted, t) })]
          : []),
        ...(missing === undefined ? [] : [t('action.restart.not-back', { node: missing })]),
        ...(undone === undefined ? [] : [renderText(undone, t, Date.now())]),
        ...(left.length > 0 ? [t('action.left', { nodes: listOf(left, t) })] : []),
      ],
    }),
  });

/** A syncer that cannot start with a change comes back without it. */
async function undoneChange(site: Site, daemon: Daemon): Promise<Text | undefined> {
  const state = await waitForDaemon(site, () => daemon.state({}));
  return state?.summary?.conditions.find(({ code }) => code === 'config-undone')?.text;
}

/** Until a replica takes part in etcd again, the restart of another would cost the quorum. */
async function hasRejoined(daemon: Daemon): Promise<true | undefined> {
  const { mode, leader, replicas } = await daemon.cluster({});
  const { etcd = '' } = replicas.find(({ self }) => self) ?? {};
  const hasEtcd = leader !== undefined && ['started', 'foreign'].includes(etcd);
  return mode === 'single' || hasEtcd || undefined;
}
