// Takes a site out of the pool with all that it has left anywhere: its registry loses our copies, it is expelled and stops,
// and every site retires it. Each step looks whether it is done, so an interrupted removal can be repeated.

import { listOf } from '../control/held-facts.ts';
import { SyncerError } from '../errors.ts';
import { isLimited } from '../status/limited.ts';
import { codeOf, defineAction, typedName, type Site } from './action.ts';
import {
  copiesAt,
  copiesEverywhere,
  describeEverywhere,
  edgesOf,
  effectsOf,
  isRunning,
  membersOf,
  namesOf,
  olderSyncerOf,
  survey,
  totalOf,
  type Fleet,
  type Reached,
} from './fleet.ts';
import { retire } from './retire.ts';
import { runAtSites } from './run.ts';
import { waitForDaemon } from './wait.ts';

/** An edge that has lost its hub needs a moment to find another one. */
const spreadMs = 30_000;

export const removeMachine = (name: string, fleet: Fleet) =>
  defineAction({
    method: 'expel',
    asks: true,
    heading: (t) => ({
      title: t('action.remove.title'),
      verb: t('action.remove.verb'),
      isDangerous: true,
    }),
    async plan() {
      const facts = await survey(fleet);
      const { state, pool, reached } = facts;
      const names = namesOf(pool, name);
      const members = names.filter((one) => membersOf(pool).includes(one));
      if (names.includes(reached[0].name))
        throw new SyncerError('pool.expel-itself', { site: name });
      if (members.length === 0 && !pool.expelled.includes(name))
        throw new SyncerError('request.not-found', { kind: 'cluster', name });
      const others = reached.filter((one) => !names.includes(one.name));
      const expeller = others.find((one) => one.isAdmin && !isLimited(state, one.name));
      if (expeller === undefined) throw new SyncerError('pool.limited', { site: reached[0].name });
      const withdrawing = reached.filter(
        (one) => names.includes(one.name) && one.isAdmin && !one.isWorkstation,
      );
      const withdrawals = await Promise.all(
        withdrawing.map(({ daemon }) => daemon.withdraw({ action: 'plan' })),
      );
      const syncers = state.members?.members.filter(({ cluster }) => cluster === name) ?? [];
      return {
        names,
        members,
        expeller,
        withdrawing,
        withdrawn: withdrawals.reduce((sum, { copies }) => sum + copies, 0),
        others: others.filter((one) => !one.isWorkstation),
        copies: await copiesEverywhere(facts, names),
        isRunning: names.some((one) => isRunning(facts, one)),
        older: olderSyncerOf(facts, members),
        isWorkstation: members.length > 0 && !pool.sites.includes(name),
        hasFile: pool.recovery?.sites.includes(name) === true,
        hasReplicas: syncers.filter(({ status }) => status !== 'left').length > 1,
        edges: edgesOf(facts, names),
      };
    },
    describe(plan, t) {
      const { names, members, withdrawing, edges, older } = plan;
      const site = listOf(names, t);
      const cutOff = t('action.remove.edges', { site, names: listOf(edges, t) });
      if (edges.length > 0 && plan.isRunning) return { lines: [cutOff], kind: 'refused' };
      const tooOld = older === undefined ? [] : [t('action.remove.older', { site, older })];
      if (older === 'running') return { lines: tooOld, kind: 'refused' };
      const typed = typedName(name, t);
      const warnings = [...tooOld, ...(plan.hasFile ? [t('recovery.expel', { site })] : [])];
      if (plan.isWorkstation)
        return { lines: [t('action.remove.workstation', { site })], warnings, typed };
      const copies = describeEverywhere(plan.copies, 'removed', t);
      if (members.length === 0) {
        if (copies.removes === 0)
          return { lines: [t('action.remove.gone', { site })], kind: 'skipped' };
        const left = describeEverywhere({ ...plan.copies, unasked: [] }, 'removed', t);
        return { ...left, notes: [t('action.remove.expelled', { site }), ...left.notes], typed };
      }
      const withdrawsItself = !plan.hasReplicas && older === undefined;
      const how = withdrawing.length > 0 ? 'now' : withdrawsItself ? 'itself' : 'leases';
      const isEmpty = how === 'now' && plan.withdrawn === 0;
      const own = isEmpty ? [] : [t('action.remove.registry', { how, count: plan.withdrawn })];
      return {
        ...copies,
        notes: [t('action.remove.about', { site }), ...own, ...copies.notes],
        warnings: edges.length > 0 ? [cutOff, ...warnings] : warnings,
        typed,
      };
    },
    effects: ({ names, copies }) => [
      ...names.map((one) => [one, 1] as const),
      ...effectsOf(copies),
    ],
    async apply(site, { names, members, expeller, withdrawing, others }) {
      const at = ({ name: other, daemon }: Reached): Site => ({ ...site, name: other, daemon });
      let isWithdrawn = true;
      for (const one of withdrawing) {
        site.onProgress?.((t) => t('action.remove.withdrawing', { site: one.name }));
        isWithdrawn &&= await close('', at(one)).catch(() => false);
      }
      const invited: string[] = [];
      if (site.interrupt?.aborted === true)
        return { isExpelled: false, isWithdrawn, invited, left: [] };
      for (const member of members) {
        const request = { site: member, removeCopies: true, dismiss: true };
        invited.push(...(await expeller.daemon.expel(request)).invited);
      }
      site.onProgress?.((t) => t('action.remove.retiring', { site: name }));
      const left: string[] = [];
      await runAtSites(
        others.map((one) => ({ site: at(one), isAdmin: one.isAdmin })),
        async ({ site: other, isAdmin }) => {
          // The expulsion retires it, unless an earlier one has kept the copies.
          const isDone =
            members.length === 0 && isAdmin
              ? await close(name, other).catch(
                  (error: unknown) => codeOf(error) === 'request.not-found',
                )
              : await losesCopies(other, names);
          if (!isDone) left.push(other.name);
        },
      );
      const staying = invited.filter((one) => !names.includes(one));
      return { isExpelled: true, isWithdrawn, invited: staying, left };
    },
    report({ isExpelled, isWithdrawn, invited, left }, t) {
      const site = name;
      if (!isExpelled)
        return { lines: [t('action.remove.interrupted', { site })], isIncomplete: true };
      return {
        lines: [
          t('action.remove.done', { site }),
          ...(isWithdrawn ? [] : [t('action.remove.not-withdrawn', { site })]),
          ...(left.length > 0 ? [t('action.remove.left', { names: listOf(left, t) })] : []),
          ...(invited.length > 0
            ? [t('cli.say.expelled-invited', { site, invited: listOf(invited, t) })]
            : []),
        ],
        isIncomplete: !isWithdrawn || left.length > 0,
      };
    },
  });

/** Retires a site, or withdraws all copies. Returns whether that is complete. */
async function close(name: string, site: Site): Promise<boolean> {
  const action = retire(name);
  const { left, isUnread } = await action.apply(site, await action.plan(site));
  return left.services.length === 0 && !isUnread;
}

/** Waits for as long as the copies become fewer. */
async function losesCopies(site: Site, origins: readonly string[]): Promise<boolean> {
  let left: number | undefined = Infinity;
  while (left !== undefined && left > 0) {
    const before: number = left;
    const ifFewer = async () => {
      const count = totalOf(await copiesAt(site.daemon, origins));
      return count < before ? count : undefined;
    };
    left = await waitForDaemon(site, ifFewer, spreadMs);
  }
  return left === 0;
}
