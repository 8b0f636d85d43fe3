// Removes the copies of a site that is gone. For the empty name it withdraws all copies.

import type { CloseSiteResponse } from '../gen/syncer/control/v1/control.ts';
import { isAway } from '../status/registry-away.ts';
import type { Translate } from '../text/translate.ts';
import { defineAction, describeCopies, typedName, type Site } from './action.ts';
import { waitForDaemon } from './wait.ts';

/** The wait ends after this time without progress. */
const timeoutMs = 30_000;

const whose = (name: string, t: Translate): string => name || t('cli.say.closing-all');
const close = ({ daemon }: Site, cluster: string, action: 'plan' | 'close') =>
  cluster === '' ? daemon.withdraw({ action }) : daemon.retire({ cluster, action });
const figures = ({ copies, services }: CloseSiteResponse) => ({
  copies,
  services: services.length,
});

export const retire = (name: string) =>
  defineAction({
    method: 'closeSite',
    asks: true,
    heading: (t) => ({
      title: t('ui.site.retire.title', { site: name }),
      about: t('ui.site.retire.about'),
      verb: t('ui.site.retire.do'),
      isDangerous: true,
    }),
    plan: (site: Site) => close(site, name, 'plan'),
    describe(plan, t) {
      const { copies, services } = plan;
      const [what, typed] = [whose(name, t), typedName(name, t)];
      if (services.length === 0) {
        // A withdrawal also prevents future copies.
        const kind = name === '' ? undefined : 'harmless';
        return { lines: [], notes: [t('cli.say.closing-none', { what })], kind, typed };
      }
      const removed = services.filter((service) => service.removed).length;
      return {
        notes: [t('cli.say.closing-plan', { what, ...figures(plan), removed })],
        ...describeCopies(services, t),
        removes: copies,
        typed,
      };
    },
    effects: ({ services }) => services.map(({ key, copies }) => [JSON.stringify(key), copies]),
    async apply(site) {
      const ask = (action: 'plan' | 'close') => close(site, name, action);
      let left = await ask('close');
      while (left.services.length > 0) {
        const before = figures(left);
        site.onProgress?.((t) => t('cli.say.closing-left', before));
        const ifFewer = async () => {
          const now = await ask('plan');
          return now.copies < before.copies || now.services.length < before.services
            ? now
            : undefined;
        };
        const fewer = await waitForDaemon(site, ifFewer, timeoutMs);
        if (fewer === undefined) break;
        left = fewer;
      }
      // The syncer is uninstalled after a withdrawal, and may know nothing of a registry that it cannot read.
      const reason = name === '' ? (await site.daemon.state({})).registry?.reason : undefined;
      const isUnread = isAway(reason) || reason === 'starting';
      const isInterrupted = site.interrupt?.aborted === true;
      return { left: { ...left, closed: false }, isUnread, isInterrupted };
    },
    report({ left, isUnread, isInterrupted }, t) {
      if (left.services.length === 0 && !isUnread)
        return { lines: [t('cli.say.closing-done', { what: whose(name, t) })] };
      const why = isUnread
        ? t('cli.say.closing-unread')
        : t('cli.say.closing-stuck', figures(left));
      return { lines: [isInterrupted ? t('cli.say.closing-goes-on') : why], isIncomplete: true };
    },
  });

/** Takes `retire` back. */
export const reopen = (name: string) =>
  defineAction({
    method: 'closeSite',
    heading: (t) => ({ title: t('health.action.reopen'), verb: t('health.action.reopen') }),
    plan: async () => null,
    describe: (_plan, t) => ({ lines: [t('action.reopen', { what: whose(name, t) })] }),
    reach: () => ({ from: name === '' ? 'all' : [name] }),
    apply: ({ daemon }) =>
      name === '' ? daemon.undoWithdraw({}) : daemon.retire({ cluster: name, action: 'reopen' }),
    report: (_result, t) => ({ lines: [t('cli.say.closing-undone', { what: whose(name, t) })] }),
  });
