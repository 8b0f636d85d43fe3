// `syncer invite`: makes, lists and revokes invitations.

import { renderUnicodeCompact } from 'uqr';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { persist } from '../../../proto/program/send.ts';
import { codeWord, maxUses } from '../../../proto/text/invite-code.ts';
import { wordsOf } from '../../../proto/text/typed-text.ts';
import { afterRestart } from '../after-restart.ts';
import { siteFor } from '../actions/run-action.ts';
import { camelCase, textOption, type CommandSpec, type OptionValues } from '../command.ts';
import { durationFrom } from '../duration.ts';
import type { Session } from '../session.ts';
import { lineMaker, lineOptions, wantsLine } from './machine-line.ts';

export const inviteCommand: CommandSpec = {
  name: 'invite',
  about: 'cli.about.invite',
  examples: [
    'syncer invite',
    'syncer invite --for 3d --addr sync.example.com:30191',
    'syncer invite --at hub --uses 10 --limited',
    'syncer invite --at hub --program servicecenter-syncer-server-0.6.0-linux-x64.run',
    'syncer invite --list',
    'syncer invite --revoke 3fa94c1e',
  ],
  options: [
    { flags: '--for <duration>', about: 'cli.option.invite-for' },
    { flags: '--addr <host:port>', about: 'cli.option.invite-addr' },
    { flags: '--uses <number>', about: 'cli.option.invite-uses' },
    { flags: '--limited', about: 'cli.option.invite-limited' },
    { flags: '--own-site', about: 'cli.option.invite-own-site' },
    ...lineOptions,
    { flags: '--qr', about: 'cli.option.invite-qr' },
    { flags: '--list', about: 'cli.option.invite-list' },
    { flags: '--revoke <id>', about: 'cli.option.invite-revoke' },
  ],
  exits: ['notFound', 'permission', 'config'],
  async run(session, _args, options) {
    const [option, other] = [
      'list',
      'revoke',
      'for',
      'addr',
      'uses',
      'limited',
      'own-site',
      'program',
      'upgrade-key',
      'qr',
    ].filter((name) => options[camelCase(name)] !== undefined);
    if (option !== 'list' && option !== 'revoke') return invite(session, options);
    if (other !== undefined) throw new SyncerError('invite.mixed-options', { option, other });
    return option === 'list' ? list(session) : revoke(session, textOption(options, 'revoke') ?? '');
  },
};

async function invite(session: Session, options: OptionValues): Promise<void> {
  const validity = textOption(options, 'for');
  const uses = usesFrom(textOption(options, 'uses') ?? '1');
  const limited = options.limited === true;
  const ownSite = options.ownSite === true;
  const lineOf = wantsLine(options) ? await lineMaker(session, options) : undefined;
  const client = await session.connect();
  const invitation = await client.call('invite', {
    forMs: validity === undefined ? undefined : durationFrom('--for', validity),
    addresses: [...wordsOf(textOption(options, 'addr') ?? '')],
    uses,
    limited,
    ownSite,
  });
  const { expiresMs, addresses, id, restarts } = invitation;
  const code = codeWord(invitation.code);
  if (restarts) (await afterRestart(session, client))?.close();
  const site = lineOf && (await persist(session.io, () => siteFor(session, [])));
  const line = site && (await lineOf(site, invitation, {}));
  if (session.json) {
    session.printJson({ code, expiresMs, addresses, id, uses, limited, line });
    return;
  }
  const { t, words } = session;
  session.paragraph(
    t(ownSite ? 'cli.say.invited-own' : 'cli.say.invited', { uses, until: words.time(expiresMs) }),
  );
  session.line();
  session.line(`  syncer join ${code}`);
  session.line();
  if (line !== undefined) {
    session.paragraph(t('cli.say.invited-bare', { installs: options.program !== undefined }));
    session.line();
    session.line(`  ${line}`);
    session.line();
  } else if (!ownSite) {
    session.paragraph(t('cli.say.invited-new'));
    session.line();
    session.line(`  syncer setup --cluster-name NAME --registry-addr ADDRESS --invitation ${code}`);
    session.line();
  }
  if (options.qr === true) session.line(renderUnicodeCompact(code));
  session.paragraph(t('cli.say.invited-at', { addresses: addresses.join(', ') }));
  if (limited) session.paragraph(t('invitations.limited-about'));
  if (uses > 1) session.paragraph(t('invitations.revoke-hint', { id: id ?? '' }));
}

function usesFrom(text: string): number {
  const uses = /^\d+$/.test(text) ? Number(text) : 0;
  if (uses >= 1 && uses <= maxUses) return uses;
  throw wrongArgument('--uses', text, `1 … ${maxUses}`);
}

async function list(session: Session): Promise<void> {
  const { t, words } = session;
  const { invitations, missingReplicas } = await (
    await session.connect()
  ).call('listInvitations', {});
  if (session.json) {
    session.printJson({ invitations, missingReplicas });
    return;
  }
  if (invitations.length > 0) {
    session.table(invitations, [
      { title: t('invitations.id').toUpperCase(), cell: ({ id }) => id },
      {
        title: t('invitations.admits').toUpperCase(),
        cell: ({ limited, replica }) => t('invitations.kind', { limited, replica }),
      },
      {
        title: t('invitations.used').toUpperCase(),
        cell: ({ uses, usedBy }) => `${usedBy.length}/${uses}`,
      },
      {
        title: t('invitations.until').toUpperCase(),
        cell: ({ expiresMs }) => words.time(expiresMs),
      },
      { title: t('invitations.node').toUpperCase(), cell: ({ node }) => node },
      { title: t('invitations.joined').toUpperCase(), cell: ({ usedBy }) => usedBy.join(', ') },
    ]);
  }
  if (missingReplicas.length > 0)
    session.paragraph(t('invitations.missing', { nodes: missingReplicas.join(', ') }));
  else if (invitations.length === 0) session.paragraph(t('invitations.none'));
}

async function revoke(session: Session, id: string): Promise<void> {
  const revoked = await (await session.connect()).call('revokeInvitation', { id });
  const { usedBy } = revoked;
  if (session.json) session.printJson({ revoked });
  else
    session.paragraph(
      session.t('invitations.revoked', { id, count: usedBy.length, sites: usedBy.join(', ') }),
    );
}
