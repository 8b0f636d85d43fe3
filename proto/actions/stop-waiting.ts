// Ends the wait for applications after the registry has lost instances.

import { missingText } from '../control/held-facts.ts';
import type { ReviewHeldResponse } from '../gen/syncer/control/v1/held.ts';
import { renderText } from '../status/health.ts';
import { defineAction, type Site } from './action.ts';

export type Missing = Pick<ReviewHeldResponse, 'missing'>;

export const stopWaiting = () =>
  defineAction({
    method: 'stopWaiting',
    heading: (t) => ({
      title: t('ui.held.missing.stop-title'),
      about: t('health.verdict.stop-waiting-detail'),
      verb: t('health.action.stop-waiting'),
      isDangerous: true,
    }),
    plan({ daemon }: Site): Promise<Missing> {
      const request = { cluster: '', text: '', offset: 0, limit: 1 };
      return daemon.reviewHeld(request);
    },
    describe: ({ missing }, t) => ({
      lines: [missing ? renderText(missingText(missing), t, 0) : t('ui.held.missing.unknown')],
    }),
    effects: ({ missing }) => missing?.services.map((row) => [row.name, row.missing]) ?? [],
    apply: ({ daemon }) => daemon.stopWaiting({}),
    reach: (_plan, result) => (result?.ended === false ? {} : { to: 'all' }),
    report: ({ ended }, t) => ({ lines: [t(ended ? 'cli.say.wait-ended' : 'cli.say.no-wait')] }),
  });
