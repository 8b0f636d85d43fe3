// Takes a site from three syncers to one: the machine that stays restarts in single mode, and then dismisses the others.

import { listOf } from '../control/held-facts.ts';
import { SyncerError } from '../errors.ts';
import { isPassing, persist } from '../program/send.ts';
import { defineAction, type Site } from './action.ts';
import { problemLines } from './settings-effects.ts';
import { isRemoved, nodesOf, syncersOf } from './syncers.ts';
import { throughRestart, waitForDaemon } from './wait.ts';

const changes = [{ key: 'mode', valueJson: '"single"' }];
/** A machine that has not seen the single syncer yet cannot be dismissed. */
const arrivalTimeoutMs = 30_000;

export const backToOne = (stays: string) =>
  defineAction({
    method: 'cancelReplicas',
    heading: (t) => ({
      title: t('action.back-to-one.title'),
      verb: t('ui.replicas.back-to-one'),
      isDangerous: true,
    }),
    async plan(site: Site) {
      // Without a manager, the other replicas are known but cannot be asked.
      const syncers = await syncersOf({
        ...site,
        replicas: site.replicas ?? { daemonOf: () => undefined },
      });
      const daemon = syncers.find(({ node }) => node === stays)?.daemon;
      if (daemon === undefined)
        throw new SyncerError('manage.away', { site: `${site.name}/${stays}` });
      const leaving = syncers.filter(({ node }) => node !== stays);
      const [own, ...others] = await Promise.all(
        [{ daemon }, ...leaving].map(async (one) => (await one.daemon?.replicaSetup({}))?.place),
      );
      const replicas = (await daemon.cluster({})).replicas.filter((one) => !isRemoved(one));
      const edges = new Set(others.flatMap((place) => place?.dialledBy ?? []));
      return {
        daemon,
        version: (await daemon.config({})).version,
        leaving: nodesOf(leaving),
        away: replicas.filter(({ self, status }) => !self && status !== 'alive').length,
        original: own?.original ?? '',
        edges: [...edges].filter((edge) => own?.dialledBy.includes(edge) !== true),
        unasked: nodesOf(leaving.filter((_, at) => others[at] === undefined)),
      };
    },
    describe({ leaving, original, edges, unasked }, t) {
      const ifAny = (key: 'edges' | 'unasked', names: readonly string[]): readonly string[] =>
        names.length > 0
          ? [t(`action.back-to-one.${key}`, { names: listOf(names, t), stays })]
          : [];
      return {
        lines: [t('action.back-to-one.plan', { stays, leaving: listOf(leaving, t) })],
        notes: ifAny('unasked', unasked),
        warnings: [
          ...(leaving.includes(original) ? [t('action.back-to-one.original', { original })] : []),
          ...ifAny('edges', edges),
        ],
      };
    },
    effects: ({ leaving, edges }) => [...leaving, ...edges].map((name) => [name, 1]),
    async apply(site, { daemon, version, leaving, away }) {
      const { problems } = await daemon.applyConfig({ expectedVersion: version, changes });
      if (problems.length > 0) return { problems, left: leaving };
      site.onProgress?.((t) => t('cli.fleet.restarting', { node: stays }));
      const { isBack } = await throughRestart({ ...site, daemon }, () => daemon.restart({}));
      if (!isBack || (await daemon.cluster({})).mode !== 'single')
        return { problems, left: leaving };
      site.onProgress?.((t) => t('action.back-to-one.dismissing', { leaving: listOf(leaving, t) }));
      let arrived: readonly string[] = [];
      const haveArrived = async () => {
        const { machines } = await daemon.replicaSetup({});
        arrived = machines.flatMap(({ node, state }) => (state === 'arrived' ? node : []));
        return arrived.length >= leaving.length - away || undefined;
      };
      await waitForDaemon(site, haveArrived, arrivalTimeoutMs);
      const dismiss = () => daemon.cancelReplicas({ forGood: true });
      // A manager's link may lead through a leaving machine, and end before the answer. A second request finds them gone.
      const { dismissed, areExpelled } = await dismiss().catch(async (error: unknown) => {
        if (!isPassing(error)) throw error;
        return { ...(await persist(site, dismiss)), dismissed: arrived };
      });
      return {
        problems,
        isSingle: true,
        areExpelled,
        left: leaving.filter((node) => !dismissed.includes(node)),
      };
    },
    report({ problems, isSingle, areExpelled, left }, t) {
      if (problems.length > 0) return { lines: problemLines(problems, t), isIncomplete: true };
      if (!isSingle)
        return { lines: [t('action.restart.not-back', { node: stays })], isIncomplete: true };
      const key = areExpelled === true ? 'action.back-to-one.away' : 'ui.replicas.unreached';
      const rest = left.length > 0 ? [t(key, { nodes: listOf(left, t) })] : [];
      return {
        lines: [t('action.back-to-one.done', { stays }), ...rest],
        isIncomplete: left.length > 0 && areExpelled !== true,
      };
    },
  });
