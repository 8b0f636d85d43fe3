// What can be decided for many sites at once.

import { answerText, countsOf, listOf, lossText } from '../../proto/control/held-facts.ts';
import type { pauseChoices } from '../../proto/control/pause-choices.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { renderText, textArgument } from '../../proto/status/health.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { decide, siteSubject } from '../removals/decision.ts';
import type { Decision, Outcome } from './batch.svelte.ts';

export const done = (text: string): Outcome => ({ state: 'done', text });
export const needless = (text: string): Outcome => ({ state: 'needless', text });
export const notDone = (text: string): Outcome => ({ state: 'not-done', text });

/** Removes or keeps the held copies that came from `origin`. */
export function heldDecision(origin: string, method: 'approve' | 'keep', t: Translate): Decision {
  const removes = method === 'approve';
  return {
    method,
    title: t(`ui.many.${method}.title`, { origin }),
    about: t(`ui.many.${method}.about`),
    verb: t(`ui.many.${method}.verb`),
    async plan(daemon) {
      const review = await daemon.reviewHeld({ cluster: origin, text: '', offset: 0, limit: 200 });
      const held = review.sites.find(({ cluster }) => cluster === origin);
      if (held === undefined || countsOf(held).waiting === 0) {
        return needless(t('ui.held.none-of', { cluster: origin }));
      }
      const subject = siteSubject(held, review.services);
      const counts = t('ui.held.site', { count: subject.count, services: held.services });
      const loss = `${renderText(lossText(held), t, 0)} ${listOf(subject.losers, t)}`;
      return {
        state: 'planned',
        text: `${t('health.sentence.whole', { clauses: counts })} ${renderText(answerText(held), t, 0)}`,
        warning: removes && held.losing > 0 ? loss : undefined,
        removes: removes ? subject.count : 0,
        async run() {
          const count = await decide(subject, (selection) => daemon[method]({ selection }));
          return done(t(removes ? 'ui.held.approved' : 'ui.held.kept', { count }));
        },
      };
    },
  };
}

export function retireDecision(site: string, t: Translate): Decision {
  const planAt = async (daemon: DaemonClient) => {
    const { copies, services } = await daemon.retire({ cluster: site, action: 'plan' });
    const counts = services.map((one) => [JSON.stringify(one.key), one.copies] as const);
    return { copies, counts, names: [...new Set(services.flatMap(({ key }) => key?.name ?? []))] };
  };
  return {
    method: 'closeSite',
    title: t('ui.site.retire.title', { site }),
    about: t('ui.many.retire-about', { site }),
    verb: t('ui.site.retire.do'),
    async plan(daemon) {
      const { copies, counts, names } = await planAt(daemon);
      return {
        state: 'planned',
        text: t('ui.many.removes', { count: copies, services: listOf(names, t) }),
        removes: copies,
        async run() {
          if (exceeds((await planAt(daemon)).counts, counts)) return notDone(t('ui.many.grown'));
          await daemon.retire({ cluster: site, action: 'close' });
          return done(t('ui.site.retire.done', { site }));
        },
      };
    },
  };
}

/** `service` is the subject of `service-down`. Each site is sent the id from its own report. */
export function dismissDecision(service: string, t: Translate): Decision {
  return {
    method: 'dismissServices',
    title: t('ui.overview.dismiss-title', { all: false, service }),
    about: t('ui.overview.dismiss-about'),
    verb: t('health.action.dismiss'),
    async plan(daemon, { problems }) {
      const texts = problems.flatMap(({ code, subject, text }) =>
        code === 'service-down' && subject === service && text ? [text] : [],
      );
      const services = texts.flatMap((text) => textArgument(text, 'id') ?? []);
      if (services.length === 0) return needless(t('ui.many.not-reported'));
      return {
        state: 'planned',
        text: texts.map((text) => renderText(text, t, Date.now())).join(' '),
        async run() {
          const { dismissed } = await daemon.dismissServices({ services });
          return done(t('cli.say.dismissed', { count: dismissed.length, service }));
        },
      };
    },
  };
}

export function pauseDecision(
  { direction, end, untilMs }: (typeof pauseChoices)[number],
  t: Translate,
): Decision {
  return {
    method: 'pause',
    title: t('ui.many.pause.title'),
    about: t('health.sentence.whole', { clauses: t('health.pause.hint', { direction }) }),
    verb: t('ui.pause.pause'),
    plan: async (daemon, { managed }) => ({
      state: 'planned',
      text: t('health.pause.choice', { direction, end }),
      warning: managed?.report?.paused === true ? t('ui.many.pause.replaces') : undefined,
      async run() {
        await daemon.pause({ cluster: '', direction, untilMs: untilMs() });
        return done(t('health.pause.effect', { direction }));
      },
    }),
  };
}

export function resumeDecision(t: Translate): Decision {
  return {
    method: 'resume',
    title: t('ui.many.resume.title'),
    about: t('ui.many.resume.about'),
    verb: t('ui.pause.resume'),
    async plan(daemon, { managed }) {
      const { paused = false, peers = [] } = managed?.report ?? {};
      const names = peers.flatMap(({ site, state }) => (state === 'paused' ? site : []));
      if (!paused && names.length === 0) return needless(t('ui.many.resume.needless'));
      return {
        state: 'planned',
        text: t('ui.many.resume.plan', { all: paused, sites: listOf(names, t) }),
        async run() {
          for (const cluster of paused ? [''] : names) await daemon.resume({ cluster });
          return done(t('ui.pause.resumed-all'));
        },
      };
    },
  };
}

export function restartDecision(t: Translate): Decision {
  return {
    method: 'restart',
    title: t('ui.many.restart.title'),
    about: t('ui.many.restart.about'),
    verb: t('desktop.tray.restart'),
    plan: async (daemon, { managed }) => ({
      state: 'planned',
      text: t('ui.many.restart.plan', { count: managed?.report?.syncers.length ?? 1 }),
      async run() {
        await daemon.restart({});
        return done(t('ui.many.restart.done'));
      },
    }),
  };
}

type Counts = readonly (readonly [service: string, copies: number])[];

/** Whether a service would now lose more copies than the plan has shown. */
export function exceeds(now: Counts, shown: Counts): boolean {
  const allowed = new Map(shown);
  return now.some(([service, copies]) => copies > (allowed.get(service) ?? 0));
}
