// Pauses and resumes the synchronisation with one other site, or for the empty name with all.

import { listOf } from '../control/held-facts.ts';
import type { PauseDirection } from '../control/pause-choices.ts';
import type { PauseResponse } from '../gen/syncer/control/v1/control.ts';
import { timeOfDay } from '../status/health.ts';
import type { Translate } from '../text/translate.ts';
import { defineAction, type Site } from './action.ts';

export interface Pause {
  readonly name: string;
  readonly direction?: PauseDirection | undefined;
  /** When it ends by itself, by the clock of this machine. */
  readonly untilMs?: number | undefined;
}

export const pause = ({ name, direction, untilMs: ownUntilMs }: Pause) =>
  defineAction({
    method: 'pause',
    unplanned: { isPaused: false },
    heading: (t) => ({ title: t('ui.many.pause.title'), verb: t('ui.pause.pause') }),
    plan: async (site: Site) => ({ isPaused: (await pausesAt(site)).includes(name) }),
    describe: ({ isPaused }, t) => ({
      lines: [
        t('action.pause', {
          subject: name || t('cli.fleet.all-others'),
          direction: direction ?? '',
        }),
        ...endOf(ownUntilMs, t),
      ],
      warnings: isPaused ? [t('ui.many.pause.replaces')] : [],
    }),
    async apply({ daemon }) {
      const untilMs = ownUntilMs && ownUntilMs + (await daemon.state({})).nowMs - Date.now();
      const state = await daemon.pause({ cluster: name, untilMs, direction });
      return { ...state, untilMs };
    },
    report: (state, t) => ({
      lines: [
        state.pausedAll ? t('cli.say.paused-all') : stillPaused(state, t),
        t('health.pause.effect', { direction: state.exportPaused === true ? 'both' : 'import' }),
        ...endOf(ownUntilMs, t),
      ],
    }),
  });

/** Without a name, it ends the pauses that the site has. */
export const resume = (name?: string) =>
  defineAction({
    method: 'resume',
    unplanned: [name ?? ''],
    heading: (t) => ({
      title: t('ui.many.resume.title'),
      about: t('ui.many.resume.about'),
      verb: t('ui.pause.resume'),
    }),
    plan: async (site: Site) => (name === undefined ? pausesAt(site) : [name]),
    describe: (names, t) =>
      names.length === 0
        ? { lines: [t('cli.say.nothing-paused')], kind: 'skipped' }
        : { lines: [t('ui.many.resume.plan', { all: names[0] === '', sites: listOf(names, t) })] },
    endsObstacle: true,
    reach(names) {
      const sites = names.includes('') ? 'all' : names;
      return { to: sites, from: sites, skipsEnded: true };
    },
    async apply({ daemon }, [first = '', ...others]) {
      let state = await daemon.resume({ cluster: first });
      for (const cluster of others) state = await daemon.resume({ cluster });
      return state;
    },
    report(state, t) {
      const cluster = name ?? '';
      if (state.pausedAll) return { lines: [t('cli.say.still-paused', { cluster })] };
      const resumed =
        cluster === '' ? t('ui.pause.resumed-all') : t('ui.pause.resumed', { cluster });
      return { lines: [resumed, stillPaused(state, t)] };
    },
  });

/** The empty name stands for a pause of the whole site. */
async function pausesAt({ daemon }: Site): Promise<string[]> {
  const { figures, peers } = await daemon.state({});
  if (figures?.pausedAll === true) return [''];
  return peers?.peers.flatMap(({ cluster, paused }) => (paused ? cluster : [])) ?? [];
}

function stillPaused({ pausedClusters: names }: PauseResponse, t: Translate): string {
  if (names.length === 0) return t('cli.say.nothing-paused');
  return t('cli.say.paused', { clusters: names.join(', ') });
}

function endOf(untilMs: number | undefined, t: Translate): readonly string[] {
  if (untilMs === undefined) return [];
  return [t('cli.say.paused-until', { time: timeOfDay(untilMs, t, Date.now()) })];
}
