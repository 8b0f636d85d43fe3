// `syncer upgrade`: upgrades syncers from afar, and makes the key and the signature for that.

import { existsSync } from 'node:fs';
import { goBack } from '../../../proto/actions/go-back.ts';
import {
  defaultObserveMs,
  longestObserveMs,
  type SignOrder,
  type Switched,
} from '../../../proto/actions/switch-version.ts';
import { nodesOf } from '../../../proto/actions/syncers.ts';
import {
  dismissUpgrade,
  revokeUpgradeKey,
  upgrade,
  type Release,
} from '../../../proto/actions/upgrade.ts';
import { exitCodes, SyncerError, wrongArgument } from '../../../proto/errors.ts';
import {
  checkPublicKey,
  createKeyFile,
  readPublicKey,
  unlockKeyFile,
  type SigningKey,
} from '../../../proto/program/keys.ts';
import { orderText } from '../../../proto/program/order.ts';
import { saveRecoveryFile } from '../../../proto/program/recovery-file.ts';
import { ServerFile } from '../../../proto/program/server-file.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atAnySites } from '../actions/run-action.ts';
import {
  dryRunOption,
  planOptions,
  textOption,
  yesOption,
  type CommandSpec,
  type OptionSpec,
  type OptionValues,
} from '../command.ts';
import { durationOption } from '../duration.ts';
import { newPassphrase, passphraseOf } from '../passphrase.ts';
import type { Session } from '../session.ts';

const example = 'servicecenter-syncer-server-0.6.0-linux-x64.run';
const keyOption: OptionSpec = { flags: '--key <file>', about: 'cli.option.upgrade-key' };

const observeOption: OptionSpec = {
  flags: '--observe <duration>',
  about: 'cli.option.upgrade-observe',
};

function switchJson({ outcome, ...result }: Switched) {
  return {
    ...result,
    ...(typeof outcome === 'string' ? { outcome } : { outcome: 'undone', undone: outcome }),
  };
}

function failure({ outcome }: Switched): number {
  return outcome === 'unconfirmed' ? exitCodes.temporary : exitCodes.failure;
}

const startCommand: CommandSpec = {
  name: 'start',
  arguments: '<file>',
  about: 'cli.about.upgrade-start',
  examples: [
    `syncer upgrade ${example} --at all`,
    `syncer upgrade ${example} --key ops.key --at lab-3`,
  ],
  options: [
    keyOption,
    observeOption,
    { flags: '--anyway', about: 'cli.option.upgrade-anyway' },
    yesOption,
    dryRunOption,
  ],
  oneDaemon: true,
  exits: ['notFound', 'io', 'temporary'],
  before: releaseOf,
  ...atAnySites(async (session, args, options) => {
    const release = await releaseOf(session, args, options);
    return actionCommand({
      action: upgrade(release),
      planJson: ({ steps, away, isRegistryAway }) => ({
        action: 'upgrade',
        version: release.program.version,
        syncers: steps.map(({ node, from, bytes }) => ({ node, from, bytes })),
        away,
        registryDown: isRegistryAway,
      }),
      resultJson: (result) => switchJson(result),
      failure,
    });
  }),
};

const backCommand: CommandSpec = {
  name: 'back',
  about: 'cli.about.upgrade-back',
  examples: ['syncer upgrade back --key ops.key --at lab-3'],
  options: [keyOption, observeOption, yesOption, dryRunOption],
  oneDaemon: true,
  exits: ['io', 'temporary'],
  before: (session, _args, options) => requiredKey(session, options, 'back'),
  ...atAnySites(async (session, _args, options) =>
    actionCommand({
      action: goBack({
        signOrder: orderSigner(await requiredKey(session, options, 'back')),
        observeMs: observeMsOf(options),
      }),
      planJson: ({ steps, away, isRegistryAway }) => ({
        action: 'back',
        syncers: steps.map(({ node, from, version }) => ({ node, from, version })),
        away,
        registryDown: isRegistryAway,
      }),
      resultJson: (result) => switchJson(result),
      failure,
    }),
  ),
};

const keyCommand: CommandSpec = {
  name: 'key',
  arguments: '<key-file>',
  about: 'cli.about.upgrade-key',
  examples: [
    'syncer upgrade key ops.key',
    'syncer upgrade key ops.key --recovery /media/usb/ops.recovery',
  ],
  options: [{ flags: '--recovery <file>', about: 'cli.option.upgrade-recovery' }],
  oneDaemon: true,
  exits: ['io', 'permission'],
  async run(session, [file = ''], options) {
    const recovery = textOption(options, 'recovery');
    const created = !existsSync(file);
    const chosen = created ? await newPassphrase(session) : undefined;
    const publicKey = await (chosen === undefined
      ? readPublicKey(file)
      : createKeyFile(file, chosen));
    if (recovery !== undefined) {
      const passphrase = chosen ?? (await passphraseOf(session, 'known'));
      const where = async () => ({ file: recovery, flag: 'wx' }) as const;
      await saveRecoveryFile(await session.connect(), { keyFile: file, passphrase }, where);
    }
    if (session.json) session.printJson({ file, publicKey, created, recovery });
    else session.line(publicKey);
    // Not on the output, which a script may pass to `--upgrade-key`.
    if (created && !session.json)
      session.io.error(`${session.t('cli.say.upgrade-key-created', { file })}\n`);
    if (recovery !== undefined && !session.json)
      session.io.error(`${session.t('recovery.cli.saved', { file: recovery })}\n`);
  },
};

const signCommand: CommandSpec = {
  name: 'sign',
  arguments: '<file>',
  about: 'cli.about.upgrade-sign',
  examples: [`syncer upgrade sign ${example} --key ops.key`],
  options: [keyOption],
  local: true,
  exits: ['io'],
  async run(session, [file = ''], options) {
    const program = await ServerFile.open(file);
    const signed = await program.sign(await requiredKey(session, options, 'sign'));
    await program.saveSignature(signed);
    const { version, processor, sha256, signaturePath: signature } = program;
    const keys = signed.signatures.map(({ key }) => key);
    if (session.json) session.printJson({ version, processor, sha256, signature, keys });
    else
      session.paragraph(
        session.t('cli.say.upgrade-signed', { version, processor, sha256, signature }),
      );
  },
};

const revokeCommand: CommandSpec = {
  name: 'revoke',
  arguments: '<public-key>',
  about: 'cli.about.upgrade-revoke',
  examples: ['syncer upgrade revoke ed25519:Xq3… --at all'],
  options: [yesOption, dryRunOption],
  exits: ['io'],
  ...atAnySites((_session, [typed = '']) =>
    actionCommand({
      action: revokeUpgradeKey(checkPublicKey('public-key', typed)),
      planJson: (syncers) => ({ action: 'revoke', nodes: nodesOf(syncers) }),
      resultJson: (result) => result,
    }),
  ),
};

const dismissCommand: CommandSpec = {
  name: 'dismiss',
  about: 'cli.about.upgrade-dismiss',
  examples: ['syncer upgrade dismiss --at lab-3'],
  options: planOptions,
  ...atAnySites(() =>
    actionCommand({
      action: dismissUpgrade(),
      planJson: (syncers) => ({ action: 'dismiss', nodes: nodesOf(syncers) }),
      resultJson: (result) => result,
    }),
  ),
};

export const upgradeCommand: CommandSpec = {
  name: 'upgrade',
  about: 'cli.about.upgrade',
  examples: [],
  subcommands: [startCommand, backCommand, keyCommand, signCommand, revokeCommand, dismissCommand],
  defaultSubcommand: 'start',
};

/** All sites of one command share them, so that the passphrase is asked for once. */
const releases = new WeakMap<OptionValues, Release>();
const keys = new WeakMap<OptionValues, SigningKey>();

async function releaseOf(
  session: Session,
  [file = '']: readonly string[],
  options: OptionValues,
): Promise<Release> {
  const known = releases.get(options);
  if (known !== undefined) return known;
  const observeMs = observeMsOf(options);
  const program = await ServerFile.open(file);
  const keyFile = textOption(options, 'key');
  const key = keyFile === undefined ? undefined : await unlock(session, keyFile);
  const signed = await (key === undefined ? program.signed() : program.sign(key));
  if (signed === undefined) throw new SyncerError('upgrade.unsigned', { file, why: 'missing' });
  const [signOrder, anyway] = [key && orderSigner(key), options.anyway === true];
  const release = { program, signed, signOrder, observeMs, anyway };
  releases.set(options, release);
  return release;
}

function observeMsOf(options: OptionValues): number {
  const observeMs = durationOption(options, 'observe') ?? defaultObserveMs;
  if (observeMs <= longestObserveMs) return observeMs;
  throw wrongArgument('--observe', String(options.observe), '1s … 3m');
}

function orderSigner(key: SigningKey): SignOrder {
  return async (order) => key.sign(orderText(order));
}

async function requiredKey(
  session: Session,
  options: OptionValues,
  subcommand: string,
): Promise<SigningKey> {
  const file = textOption(options, 'key');
  const missing = { command: `syncer upgrade ${subcommand}`, argument: keyOption.flags };
  if (file === undefined) throw new SyncerError('request.missing-argument', missing);
  const key = keys.get(options) ?? (await unlock(session, file));
  keys.set(options, key);
  return key;
}

async function unlock(session: Session, file: string): Promise<SigningKey> {
  // A wrong path should not cost a passphrase.
  await readPublicKey(file);
  return unlockKeyFile(file, await passphraseOf(session, 'known'));
}
