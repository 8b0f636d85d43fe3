// Lets another member of the pool manage a site, and ends that.

import { SyncerError } from '../errors.ts';
import { earlierManager, namesakeError } from '../setup/earlier-manager.ts';
import type { Translate } from '../text/translate.ts';
import { defineAction, typedName, type Site } from './action.ts';

interface Grant {
  readonly member: string;
  /** Set if the member is the manager that sends the request. */
  readonly isSender: boolean;
}

const lockOut = ({ member, isSender }: Grant, site: string, t: Translate): readonly string[] =>
  isSender ? [t('ui.managers.self', { manager: member, site })] : [];

/** A member that has the former name of another manager needs `key`, or a person who has seen its key. */
export const allowManager = (grant: Grant & { role: string; key: string; showsKey?: true }) => {
  const { member, role, key } = grant;
  return defineAction({
    method: 'allowManager',
    asks: true,
    heading: (t) => ({
      title: t('action.allow-title', { member }),
      verb: t('ui.managers.allow'),
    }),
    async plan({ name, daemon }: Site) {
      const manager = await daemon.allowManager({ site: member, role, key, dryRun: true });
      const refusal = namesakeError((await daemon.managers({})).managers, manager);
      if (refusal !== undefined && key === '' && !grant.showsKey) throw refusal;
      return { site: name, manager, isNamesake: refusal !== undefined };
    },
    describe: ({ site, manager, isNamesake }, t) => ({
      lines: [t('cli.fleet.consent', { site: member, role, key: manager.key })],
      warnings: [
        ...(isNamesake
          ? [t('errors.manage.name-reused.text', { site: member, key: manager.key, role })]
          : []),
        ...(role === 'administrator' ? [] : lockOut(grant, site, t)),
      ],
    }),
    apply: ({ daemon }, { manager }) =>
      daemon.allowManager({ site: member, role, key: manager.key, dryRun: false }),
    report: (_result, t) => ({ lines: [t('cli.fleet.allowed', { site: member })] }),
  });
};

export const revokeManager = (grant: Grant) => {
  const { member, isSender } = grant;
  return defineAction({
    method: 'revokeManager',
    asks: isSender,
    unplanned: { site: '', isManager: true },
    heading: (t) => ({
      title: t('action.revoke-title', { member }),
      about: t('ui.managers.revoke-about'),
      verb: t('ui.managers.revoke'),
      isDangerous: true,
    }),
    async plan({ name, daemon }: Site) {
      const { managers } = await daemon.managers({});
      const isManager = managers.some(({ site }) => site === member);
      const earlier = earlierManager(managers, member);
      if (!isManager && earlier?.inPool === true)
        throw new SyncerError('pool.renamed', { site: member, name: earlier.site });
      return { site: name, isManager };
    },
    describe: ({ site, isManager }, t) =>
      isManager
        ? {
            lines: [t('action.revoke', { member })],
            warnings: lockOut(grant, site, t),
            typed: isSender ? typedName(site, t) : undefined,
          }
        : { lines: [t('cli.fleet.nothing')], kind: 'skipped' },
    apply: ({ daemon }) => daemon.revokeManager({ site: member }),
    report: (_result, t) => ({ lines: [t('cli.fleet.revoked', { site: member })] }),
  });
};
