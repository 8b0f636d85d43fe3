// `syncer replicas upgrade`: installs a new version on the replicas, one machine at a time. The site stays in sync,
// because the next machine waits until the last one is back. Other machines are reached with the operator's own ssh,
// so no syncer may install programs on another one.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, type FileHandle } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { errorCode, errorMessage } from '../../../proto/error-message.ts';
import type { ControlClient } from '../../../proto/control/client.ts';
import { asSyncerError, describeError, SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { ClusterState, Replica } from '../../../proto/gen/syncer/control/v1/control.ts';
import { isOwnAddress } from '../../support/host-addresses.ts';
import { readAddress } from '../../support/address.ts';
import { textOption, type CommandSpec, type OptionValues } from '../command.ts';
import type { Session } from '../session.ts';

/** Reads a server file or a Debian package from its standard input. */
const installScript = `set -e
file=$(mktemp --suffix .deb)
trap 'rm -f "$file"' EXIT
cat >"$file"
chmod 644 "$file"
sudo=; [ "$(id -u)" = 0 ] || sudo=sudo
if [ "$(head -c 2 "$file")" = '#!' ]; then $sudo sh "$file" </dev/null; exit; fi
$sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y \\
  -o DPkg::Lock::Timeout=60 -o Dpkg::Options::=--force-confold "$file" </dev/null`;

/** How long a replica may take until it is back. */
const timeoutMs = 180_000;
/** The replicas notice only after a moment that one has restarted, so all must be well for this long. */
const steadyMs = 3_000;
const pollIntervalMs = 250;
const handOverMs = 60_000;
/** Lines of a failed command that are shown. */
const shownLines = 15;

export const upgradeCommand: CommandSpec = {
  name: 'upgrade',
  arguments: '[package]',
  about: 'cli.about.cluster-upgrade',
  examples: [
    'syncer replicas upgrade ./servicecenter-syncer-server-0.6.0-linux-x64.run',
    "syncer replicas upgrade ./syncer.deb --ssh 'ssh -l admin -i ~/.ssh/site'",
    "syncer replicas upgrade --run 'ssh $HOST docker compose up -d --pull always'",
  ],
  options: [
    { flags: '--ssh <command>', about: 'cli.option.upgrade-ssh' },
    { flags: '--run <command>', about: 'cli.option.upgrade-run' },
  ],
  exits: ['failure', 'notFound', 'unavailable'],
  async run(session, [file], options) {
    const { t, json, words, io } = session;
    const install = await installer(session, file, options);
    const client = await session.connect();
    const daemon: Daemon = { client, state: await client.call('getCluster', {}) };
    const { mode, oneMayFail, oneMayFailText } = daemon.state;
    if (mode === 'single') throw new SyncerError('cluster.single-mode');
    if (oneMayFail !== true) {
      throw new SyncerError('cluster.not-safe', { reason: session.renderText(oneMayFailText) });
    }
    const replicas = [];
    try {
      for (const before of inOrder(daemon.state.replicas)) {
        const { node } = before;
        const startMs = io.clock.monotonicMs();
        if (!json) session.line(t('cli.say.upgrade-begins', { node }));
        if (daemon.state.leader === node) {
          await daemon.client.call('transferLeader', {}, handOverMs);
        }
        await install(before);
        await untilBack(session, daemon, node);
        const version = daemon.state.replicas.find((one) => one.node === node)?.version ?? '';
        const tookMs = io.clock.monotonicMs() - startMs;
        replicas.push({ node, before: before.version, version, tookMs });
        const took = words.duration(tookMs);
        if (!json) session.line(t('cli.say.upgrade-back', { node, version, took }));
      }
    } finally {
      daemon.client.close();
    }
    if (json) session.printJson({ replicas });
    else {
      const versions = [...new Set(replicas.map(({ version }) => version))].join(', ');
      session.line(t('cli.say.upgrade-done', { count: replicas.length, versions }));
    }
  },
};

interface Daemon {
  /** Another one after the daemon has restarted. */
  client: ControlClient;
  state: ClusterState;
}

/** The leader is next to last, so that it hands over only once. This machine is last, because it runs the command. */
function inOrder(replicas: readonly Replica[]): readonly Replica[] {
  const rank = ({ self, leads }: Replica): number => (self ? 2 : leads ? 1 : 0);
  return [...replicas].sort((a, b) => rank(a) - rank(b));
}

/** Returns the function that installs the new version on the machine of a replica. */
async function installer(
  session: Session,
  file: string | undefined,
  options: OptionValues,
): Promise<(replica: Replica) => Promise<void>> {
  const own = textOption(options, 'run');
  if (file === undefined && own === undefined) {
    const missing = { command: 'syncer replicas upgrade', argument: 'package' };
    throw new SyncerError('request.missing-argument', missing);
  }
  const openPackage = async (): Promise<FileHandle | undefined> => {
    try {
      return file === undefined ? undefined : await open(file);
    } catch (cause) {
      const reason = errorMessage(cause);
      throw new SyncerError('request.file-unreadable', { file: file ?? '', reason }, cause);
    }
  };
  await (await openPackage())?.close();
  const remote = `exec ${textOption(options, 'ssh') ?? 'ssh'} "$HOST" "$INSTALL"`;
  return async ({ node, address }) => {
    const { host } = readAddress(address);
    // The daemon names the host, and ssh would take `-oProxyCommand=…` for an option.
    if (!/^[\w:][\w.:%-]*$/.test(host)) throw wrongArgument('address', address, '10.0.0.11:30190');
    const opened = await openPackage();
    const child = spawn('sh', ['-c', own ?? (isOwnAddress(host) ? installScript : remote)], {
      env: { ...session.io.environment, HOST: host, NODE: node, INSTALL: installScript },
      stdio: [opened?.fd ?? 'ignore', 'pipe', 'pipe'],
      signal: session.io.interrupt,
    });
    const message: string[] = [];
    for (const stream of [child.stdout, child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => message.push(text));
    }
    const [code] = (await once(child, 'close')
      .catch((cause: unknown) => {
        if (errorCode(cause) !== 'ENOENT') throw cause;
        throw new SyncerError('cluster.upgrade-needs-shell', {}, cause);
      })
      .finally(() => opened?.close())) as [number | null];
    if (code === 0) return;
    const reason = message.join('').trim().split('\n').slice(-shownLines).join('\n');
    throw new SyncerError('cluster.upgrade-stopped', { node, reason: reason || `exit ${code}` });
  };
}

/** Resolves when one more machine may fail again. */
async function untilBack(session: Session, daemon: Daemon, node: string): Promise<void> {
  const { clock, interrupt } = session.io;
  const endMs = clock.monotonicMs() + timeoutMs;
  let wellSinceMs = Infinity;
  let reason = '';
  while (clock.monotonicMs() < endMs) {
    try {
      const state = (daemon.state = await daemon.client.call('getCluster', {}));
      const isBack = state.replicas.some((one) => one.node === node && one.status === 'alive');
      const isWell = isBack && state.oneMayFail === true;
      wellSinceMs = isWell ? Math.min(wellSinceMs, clock.monotonicMs()) : Infinity;
      if (clock.monotonicMs() - wellSinceMs >= steadyMs) return;
      reason = session.renderText(state.oneMayFailText);
    } catch (error) {
      wellSinceMs = Infinity;
      reason = describeError(asSyncerError(error), session.t).text;
      daemon.client = await daemon.client.reconnect().catch(() => daemon.client);
    }
    await setTimeout(pollIntervalMs, undefined, { signal: interrupt });
  }
  throw new SyncerError('cluster.upgrade-stopped', { node, reason });
}
