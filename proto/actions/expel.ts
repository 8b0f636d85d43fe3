// Removes a site from a closed pool.

import { listOf } from '../control/held-facts.ts';
import { SyncerError } from '../errors.ts';
import { mayExpel } from '../status/limited.ts';
import { shellWord } from '../text/typed-text.ts';
import { defineAction, typedName, type Site } from './action.ts';
import {
  copiesEverywhere,
  describeEverywhere,
  effectsOf,
  membersOf,
  survey,
  type CopiesEverywhere,
  type Fleet,
} from './fleet.ts';

/** `own` is the site that expels. */
type Plan = CopiesEverywhere & { readonly own: string; readonly hasFile?: boolean };

export const expel = (name: string, removeCopies: boolean, fleet: Fleet) =>
  defineAction({
    method: 'expel',
    asks: true,
    unplanned: { own: '', sites: [], unasked: [] },
    heading: (t) => ({
      title: t('ui.expel.title', { site: name }),
      verb: t('ui.expel.do'),
      isDangerous: true,
    }),
    async plan({ daemon }: Site): Promise<Plan> {
      const { pool, identity } = await daemon.state({});
      const own = identity?.cluster ?? '';
      if (pool?.standing !== 'closed') throw new SyncerError('pool.not-closed');
      if (name === own) throw new SyncerError('pool.expel-itself', { site: name });
      if (!membersOf(pool).includes(name))
        throw new SyncerError('request.not-found', { kind: 'cluster', name });
      if (!mayExpel({ pool, identity }, name)) throw new SyncerError('pool.limited', { site: own });
      const hasFile = pool.recovery?.sites.includes(name) === true;
      // A workstation has no copies anywhere.
      if (!pool.sites.includes(name)) return { own, hasFile, sites: [], unasked: [] };
      return { own, hasFile, ...(await copiesEverywhere(await survey(fleet), [name])) };
    },
    describe(plan, t) {
      const copies = describeEverywhere(plan, removeCopies ? 'removed' : 'kept', t);
      const fate = removeCopies ? [] : [t('action.expel-copies')];
      return {
        ...copies,
        notes: [t('ui.expel.about', { site: name }), ...fate, ...copies.notes],
        ...(plan.hasFile === true && { warnings: [t('recovery.expel', { site: name })] }),
        typed: typedName(name, t),
      };
    },
    effects: (plan) => (removeCopies ? effectsOf(plan) : []),
    apply: ({ daemon }) => daemon.expel({ site: name, removeCopies }),
    report: ({ told, present, invited }, t) => ({
      lines: [
        t('cli.say.expelled', { site: name, told, present }),
        ...(invited.length > 0
          ? [t('cli.say.expelled-invited', { site: name, invited: listOf(invited, t) })]
          : []),
        t('cli.say.expelled-rules', { site: shellWord(name) }),
        ...(removeCopies ? [] : [t('cli.say.expelled-copies', { site: shellWord(name) })]),
      ],
    }),
  });
