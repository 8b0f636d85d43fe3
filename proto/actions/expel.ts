// Removes a site from a closed pool.

import { listOf } from '../control/held-facts.ts';
import { SyncerError } from '../errors.ts';
import type { ServiceRow } from '../gen/syncer/control/v1/control.ts';
import { mayExpel } from '../status/limited.ts';
import { shellWord } from '../text/typed-text.ts';
import { defineAction, describeCopies, typedName, type Site } from './action.ts';

/** The most that a page of services can have. */
const page = { offset: 0, limit: 1_000, sortBy: 'foreign', descending: true };

type Plan = readonly (Pick<ServiceRow, 'key'> & { readonly copies: number })[];

export const expel = (name: string, removeCopies: boolean) =>
  defineAction({
    method: 'expel',
    asks: true,
    unplanned: [],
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
      if (![...pool.sites, ...(pool.workstations?.names ?? [])].includes(name))
        throw new SyncerError('request.not-found', { kind: 'cluster', name });
      if (!mayExpel({ pool, identity }, name)) throw new SyncerError('pool.limited', { site: own });
      const { rows } = await daemon.services({ page, text: '', cluster: name });
      return rows.map(({ key, foreignInstances }) => ({
        key,
        copies: foreignInstances[name] ?? 0,
      }));
    },
    describe(services, t) {
      return {
        notes: [t('ui.expel.about', { site: name }), t('action.expel-copies', { removeCopies })],
        ...describeCopies(services, t),
        typed: typedName(name, t),
      };
    },
    effects: (services) =>
      removeCopies ? services.map(({ key, copies }) => [JSON.stringify(key), copies]) : [],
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
