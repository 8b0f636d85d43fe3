// Gives a member of a closed pool another name.

import { defineAction, type Site } from './action.ts';
import { throughRestart } from './wait.ts';

export const rename = (name: string) =>
  defineAction({
    method: 'renameSite',
    asks: true,
    heading: (t) => ({ title: t('action.rename-title'), verb: t('ui.site.rename.do') }),
    plan: ({ daemon }: Site) => daemon.renameSite({ name, dryRun: true }),
    describe: ({ from, to }, t) => ({
      lines: [t('action.rename', { from, to }), t('cli.say.rename-effect')],
    }),
    apply: (site) => throughRestart(site, () => site.daemon.renameSite({ name, dryRun: false })),
    report: ({ answer: { from, to }, isBack }, t) => ({
      lines: [isBack ? t('cli.say.renamed', { from, to }) : t('cli.say.accept-not-back')],
      isIncomplete: !isBack,
    }),
  });
