// Stops reporting services that are meant to have no healthy instance.

import { listOf } from '../control/held-facts.ts';
import { defineAction, type Site } from './action.ts';

interface Plan {
  readonly request: { services: string[]; all?: boolean };
  readonly titles: readonly string[];
}

/** A service is given by its id, its name, or `app/name`. */
export const dismiss = (services: readonly string[] | 'all', title = '') =>
  defineAction({
    method: 'dismissServices',
    unplanned: {
      request: services === 'all' ? { services: [], all: true } : { services: [...services] },
      titles: [],
    },
    heading: (t) => ({
      title: t('ui.overview.dismiss-title', { all: services === 'all', service: title }),
      about: t('ui.overview.dismiss-about'),
      verb: t('health.action.dismiss'),
    }),
    async plan({ daemon }: Site): Promise<Plan> {
      // Services with no healthy instance come first.
      const filter = { text: '', app: '', site: '', view: '', id: '' };
      const { rows } = await daemon.serviceMatrix({
        ...filter,
        offset: 0,
        limit: 1_000,
        strict: true,
      });
      const chosen = rows.filter(
        ({ id, app, name, downSinceMs }) =>
          downSinceMs !== undefined &&
          (services === 'all' ||
            [id, name, `${app}/${name}`].some((one) => services.includes(one))),
      );
      return {
        request: { services: chosen.map(({ id }) => id) },
        titles: chosen.map(({ app, name }) => `${app}/${name}`),
      };
    },
    describe: ({ titles }, t) =>
      titles.length === 0
        ? { lines: [t('cli.say.dismissed', { count: 0, service: '' })], kind: 'skipped' }
        : { lines: [t('action.dismiss', { names: listOf(titles, t) })] },
    apply: ({ daemon }, { request }) => daemon.dismissServices(request),
    report: ({ dismissed }, t) => ({
      lines: [t('cli.say.dismissed', { count: dismissed.length, service: dismissed[0] ?? '' })],
    }),
  });
