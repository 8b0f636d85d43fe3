// `syncer replicas`: shows and manages the replicas of this cluster.

import type { ClusterState, Replica } from '../../../proto/gen/syncer/control/v1/control.ts';
import { exitCodes } from '../../../proto/errors.ts';
import type { CommandSpec } from '../command.ts';
import { rulesNotes } from '../rules-notes.ts';
import type { Session } from '../session.ts';
import { stateCell } from '../status-view.ts';
import {
  cancelCommand,
  inviteReplicasCommand,
  printSetup,
  switchCommand,
} from '../cluster/guide.ts';
import { migrateCommand } from '../cluster/migrate.ts';
import { upgradeCommand } from '../cluster/upgrade.ts';

const statusCommand: CommandSpec = {
  name: 'status',
  about: 'cli.about.cluster-status',
  examples: ['syncer replicas status', 'syncer replicas status --json'],
  list: true,
  async run(session) {
    const client = await session.connect();
    const state = await client.call('getCluster', {});
    // Scripts can check whether the cluster has a leader.
    const code =
      state.mode === 'cluster' && state.leader === undefined ? exitCodes.failure : exitCodes.ok;
    const notices = await rulesNotes(session, client);
    const setup = state.mode === 'single' ? await client.call('getReplicaSetup', {}) : undefined;
    if (session.json) session.printJson({ ...state, notices, setup });
    else {
      print(session, state);
      if (setup !== undefined) printSetup(session, setup);
      for (const notice of notices) session.paragraph(notice);
    }
    return code;
  },
};

const transferCommand: CommandSpec = {
  name: 'transfer-leader',
  arguments: '[node]',
  about: 'cli.about.cluster-transfer',
  examples: ['syncer replicas transfer-leader', 'syncer replicas transfer-leader syncer012'],
  exits: ['failure', 'unavailable'],
  async run(session, [to]) {
    const client = await session.connect();
    const outcome = await client.call('transferLeader', { to });
    if (session.json) session.printJson(outcome);
    else if (outcome.from === to) session.line(session.t('cli.say.cluster-leads-already', { to }));
    else session.line(session.t('cli.say.cluster-transferred', { ...outcome }));
  },
};

const replaceCommand: CommandSpec = {
  name: 'replace',
  arguments: '<node>',
  about: 'cli.about.cluster-replace',
  examples: ['syncer replicas replace syncer013'],
  exits: ['notFound', 'failure'],
  run: (session, [node = '']) => remove(session, node, true),
};

const forgetCommand: CommandSpec = {
  name: 'forget',
  arguments: '<node>',
  about: 'cli.about.cluster-forget',
  examples: ['syncer replicas forget syncer013'],
  exits: ['notFound', 'failure'],
  run: (session, [node = '']) => remove(session, node, false),
};

export const replicasCommand: CommandSpec = {
  name: 'replicas',
  about: 'cli.about.replicas',
  examples: [],
  subcommands: [
    statusCommand,
    inviteReplicasCommand,
    switchCommand,
    cancelCommand,
    transferCommand,
    upgradeCommand,
    replaceCommand,
    forgetCommand,
    migrateCommand,
  ],
  defaultSubcommand: 'status',
};

async function remove(session: Session, node: string, rejoin: boolean): Promise<void> {
  const client = await session.connect();
  await client.call('removeReplica', { node, rejoin });
  const message = rejoin ? 'cli.say.cluster-replaced' : 'cli.say.cluster-forgotten';
  if (session.json) session.printJson({ node });
  else session.line(session.t(message, { node }));
}

/**
 * Returns the role of a replica. A replica that is away has none. One that the others wait for runs in mode
 * single.
 */
function roleOf(
  { t }: Session,
  { trouble, leader, etcd }: ClusterState,
  { node, status, leads }: Replica,
): string {
  const isAwaited =
    trouble?.key.endsWith('.waits-for-single') === true &&
    trouble.arguments.some(({ value }) => value?.$case === 'text' && value.text === node);
  if (isAwaited) return 'single';
  const isUnknown = leader === undefined && etcd?.state !== 'answering';
  if (status !== 'alive' || isUnknown) return '–';
  return t('cli.say.cluster-role', { role: leads ? 'leads' : 'follows' });
}

function print(session: Session, state: ClusterState): void {
  const { t } = session;
  const { cluster, node, leader, epoch = 0, etcd, mapping } = state;
  if (state.mode === 'single') {
    session.line(t('cli.say.cluster-single', { node }));
    return;
  }
  if (leader !== undefined) {
    session.line(t('cli.say.cluster-leader', { cluster, leader, epoch }));
  } else if (state.trouble === undefined) {
    session.line(t('cli.say.cluster-no-leader', { cluster }));
  }
  if (state.trouble !== undefined) session.paragraph(session.renderText(state.trouble));
  if (etcd !== undefined) {
    const { encrypted: _, encryptedText, ...facts } = etcd;
    session.line(t('cli.say.cluster-etcd', facts));
    if (encryptedText !== undefined) session.paragraph(session.renderText(encryptedText));
  }
  if (state.oneMayFailText !== undefined)
    session.paragraph(session.renderText(state.oneMayFailText));
  if (mapping !== undefined && (mapping.state !== 'following' || mapping.waiting > 0)) {
    session.line(t('cli.say.cluster-mapping', { ...mapping, unreadable: '' }));
  }
  const unreadable = mapping?.unreadable.length ?? 0;
  if (unreadable > 0) session.line(t('cli.say.cluster-unreadable', { count: unreadable }));
  session.table(state.replicas, [
    {
      title: t('cli.column.replica'),
      cell: ({ node: name, self }) => (self ? t('cli.say.own', { name }) : name),
    },
    { title: t('cli.column.address'), cell: ({ address }) => address || '–' },
    { title: t('cli.column.state'), cell: ({ status }) => stateCell(session, status) },
    {
      title: t('cli.column.role'),
      cell: (replica) => roleOf(session, state, replica),
    },
    { title: t('cli.column.version'), cell: ({ version }) => version || '–' },
    {
      title: t('cli.column.etcd'),
      cell: (replica) => t('cli.say.cluster-member', { etcd: replica.etcd }),
    },
  ]);
}
