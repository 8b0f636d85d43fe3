// What can be decided for many sites at once.

import { answerText, countsOf, listOf, lossText } from '../../proto/control/held-facts.ts';
import type { pauseChoices } from '../../proto/control/pause-choices.ts';
import type { ConfigEntry, ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { renderText, textArgument } from '../../proto/status/health.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { decide, siteSubject } from '../removals/decision.ts';
import { kindOf } from '../settings/keys.ts';
import { labelOf } from '../settings/layout.ts';
import { describeProblem } from '../settings/problem.ts';
import { valueWords } from '../settings/value-words.ts';
import type { Decision, Outcome } from './batch.svelte.ts';

const done = (text: string): Outcome => ({ state: 'done', text });
const needless = (text: string): Outcome => ({ state: 'needless', text });
const notDone = (text: string): Outcome => ({ state: 'not-done', text });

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

/** `entry` describes the key, and comes from this machine. Without a value, the key goes back to its default. */
export function settingDecision(
  entry: ConfigEntry,
  valueJson: string | undefined,
  t: Translate,
): Decision {
  const { key } = entry;
  const changes = [valueJson === undefined ? { key } : { key, valueJson }];
  const after =
    valueJson === undefined ? t('ui.settings.to-default') : valueWords(entry, valueJson, t);
  const refusal = (problem: ConfigProblem): Outcome => {
    const { text, remedy } = describeProblem(problem, t);
    return notDone(`${text} ${remedy}`);
  };
  const planAt = async (daemon: DaemonClient, withChecks = false) => {
    const plan = await daemon.validateConfig({ changes, withChecks });
    const counts = plan.losses.map((one) => [`${one.cluster} ${one.service}`, one.count] as const);
    return { ...plan, counts };
  };
  return {
    method: 'applyConfig',
    title: t('ui.many.setting.title', { label: labelOf(key, t) }),
    about: t('ui.many.setting.about'),
    verb: t('ui.settings.apply'),
    async plan(daemon) {
      const { version: expectedVersion, entries } = await daemon.config({});
      const beforeJson = entries.find((one) => one.key === key)?.valueJson ?? 'null';
      if (beforeJson === valueJson && !kindOf(entry).secret)
        return needless(t('ui.many.setting.same'));
      const { problems, losses, restartKeys, counts, trial } = await planAt(daemon, true);
      if (problems[0] !== undefined) return refusal(problems[0]);
      // To apply it anyway is a decision for the settings of that one site.
      const failed = trial?.checks.find(({ result }) => result === 'failed');
      if (failed !== undefined) return notDone(t('remote.check', { ...failed }));
      const count = losses.reduce((sum, loss) => sum + loss.count, 0);
      const services = listOf([...new Set(losses.map(({ service }) => service))], t);
      const before = valueWords(entry, beforeJson, t);
      return {
        state: 'planned',
        text: t('ui.many.setting.plan', {
          before,
          after,
          restart: restartKeys.length > 0,
          trial: trial !== undefined,
        }),
        warning: count > 0 ? t('ui.many.removes', { count, services }) : undefined,
        removes: count,
        async run() {
          if (exceeds((await planAt(daemon)).counts, counts)) return notDone(t('ui.many.grown'));
          const applied = await daemon.applyConfig({ expectedVersion, changes });
          if (applied.problems[0] !== undefined) return refusal(applied.problems[0]);
          return done(t('ui.many.setting.done', { restart: applied.restartKeys.length > 0 }));
        },
      };
    },
  };
}

type Counts = readonly (readonly [service: string, copies: number])[];

/** Whether a service would now lose more copies than the plan has shown. */
function exceeds(now: Counts, shown: Counts): boolean {
  const allowed = new Map(shown);
  return now.some(([service, copies]) => copies > (allowed.get(service) ?? 0));
}
