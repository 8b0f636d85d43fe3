// The site `lab`, which the starter of a package runs, and its manager `ops`. A loop stands in for systemd; test/interop/systemd
// has the real one.

import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { syncFindings } from '../e2e/sites.ts';
import { startApplications } from '../support/application.ts';
import { blameless, judgeHistory, readHistory } from '../support/checker/history.ts';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { releasedProgram, releasedVersion } from '../support/released-program.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { syncerProgram } from '../support/syncer-program.ts';
import {
  createKey,
  installTestPackage,
  laterVersion,
  passphrase,
  signed,
  type Defect,
} from '../support/upgrades.ts';

export type UpgradableSite = Awaited<ReturnType<typeof startUpgradableSite>>;

/** Unlike `expect.poll`, it works in hooks and in concurrent tests. */
const soon = (check: () => Promise<void>) => poll(() => check().then(() => true), 90_000, 100);

/** `RestartPreventExitStatus` of the unit, and success. */
const finalCodes = [0, 64, 77, 78];

class Service {
  readonly #command: readonly string[];
  readonly #env: NodeJS.ProcessEnv;
  #child: ChildProcess | undefined;
  output = '';

  constructor(command: readonly string[], env: NodeJS.ProcessEnv) {
    this.#command = command;
    this.#env = { ...cleanEnvironment(), ...env };
  }

  start(): void {
    const child = (this.#child = spawn(process.execPath, this.#command, {
      env: this.#env,
      detached: true,
    }));
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => (this.output += String(text)));
    child.once('exit', (code) => {
      killGroup(child);
      if (child === this.#child && !finalCodes.includes(code ?? 1)) this.start();
    });
  }

  async stop(how: 'gracefully' | 'by a power cut'): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.exitCode !== null) return;
    if (how === 'gracefully') child.kill();
    else killGroup(child);
    await once(child, 'exit');
  }
}

function killGroup({ pid }: ChildProcess): void {
  try {
    process.kill(-pid!, 'SIGKILL');
  } catch {
    // Nothing was left.
  }
}

/**
 * `onEnd` gets what has to be stopped, the latest first. `absence` is the policy of `ops`. With `released`, `lab` has the
 * package of the last release, and these settings.
 */
export async function startUpgradableSite(
  onEnd: (stop: () => unknown) => void,
  absence = 'keep',
  released?: object,
) {
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-upgrade-'));
  onEnd(() => rm(folder, { recursive: true }));
  const at = (...names: string[]): string => path.join(folder, ...names);
  const installed = await installTestPackage(folder);
  const packaged =
    released === undefined
      ? installed
      : await installTestPackage(at('released'), releasedProgram());
  const key = await createKey(at('ops.key'));
  await writeFile(at('keys'), `${key.publicKey} ops\n`, { mode: 0o644 });
  const dataDir = at('data');
  await mkdir(dataDir);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=256m,mode=700', 'tmpfs', dataDir]);
  onEnd(() => execFileSync('umount', ['--lazy', dataDir]));

  const startSite = async (cluster: string) => {
    const registry = await startRegistry('lab');
    onEnd(() => registry.close());
    const applications = startApplications(registry.url);
    onEnd(() => applications.stop());
    return { cluster, registry, applications };
  };
  const [ops, lab] = [await startSite('ops'), await startSite('lab')];
  // A trial has to write even so.
  const common = {
    canary: { everySeconds: 0 },
    gossip: { profile: 'local' },
  };
  await writeFile(at('ops.yaml'), JSON.stringify({ ...common, rules: { absence } }));
  const manager = await startDaemon({
    cluster: 'ops',
    registries: [ops.registry.url],
    gossipPort: await freePort(),
    rpcPort: await freePort(),
    flags: ['--config', at('ops.yaml')],
  });
  onEnd(() => manager.stop('SIGKILL'));
  await writeFile(
    at('lab.yaml'),
    JSON.stringify({ ...common, ...released, clusterName: 'lab', node: 'lab-1' }),
  );
  const service = new Service(
    [
      ...[
        path.join(packaged, 'daemon/starter.js'),
        'daemon',
        '--config',
        at('lab.yaml'),
        '--data-dir',
        dataDir,
      ],
      ...['--sc-addr', lab.registry.url],
      ...[
        '--bind-addr',
        `127.0.0.1:${await freePort()}`,
        '--rpc-addr',
        `127.0.0.1:${await freePort()}`,
      ],
    ],
    { UPGRADE_PROGRAMS: path.join(dataDir, 'programs'), UPGRADE_KEYS: at('keys') },
  );
  service.start();
  onEnd(() => service.stop('by a power cut'));

  const json = async (directory: string, line: string, environment = {}) => {
    const { code, out, error } = await askSyncer(
      directory,
      [...line.split(' '), '--json'],
      environment,
    );
    return { exit: code, ...JSON.parse(out === '' ? error : out) };
  };
  const manage = (line: string) => json(manager.dataDir, line);
  const local = (line: string) => json(dataDir, line);
  const untilDone = (run: () => Promise<object>) =>
    soon(async () => expect(await run()).toMatchObject({ exit: 0 }));
  await untilDone(() => local('members'));
  await local(`join ${(await manage('invite')).code}`);
  await untilDone(() => local('managers allow ops --role admin --yes'));
  const own = await connectControl(controlAddress(manager.dataDir), { version: 'test' });
  onEnd(() => own.close());
  const client = own.at({ site: 'lab' });

  let count = 0;
  /** Checks that this version runs, is not on trial, and syncs, and that no copy was ever removed. */
  async function expectWorking(version: string): Promise<void> {
    const settled = { version, trial: undefined, switching: false };
    await soon(async () => expect(await client.call('getUpgrade', {})).toMatchObject(settled));
    for (const { applications } of [ops, lab])
      await applications.instance(
        await applications.service({ serviceName: `service-${++count}` }),
      );
    await soon(async () => expect(await syncFindings([ops, lab])).toEqual([]));
    for (const { registry } of [ops, lab])
      expect(judgeHistory(await readHistory(registry.url))).toEqual(blameless);
  }
  await expectWorking(released === undefined ? manifest.version : releasedVersion);

  const report = async () =>
    (await manage('sites')).clusters.find(({ name }: any) => name === 'lab').report;

  return {
    at,
    report,
    registry: lab.registry,
    key,
    installed,
    service,
    manager,
    /** The requests of the manager. */
    client,
    manage,
    manageWithKey: (line: string) =>
      json(manager.dataDir, line, { SYNCER_KEY_PASSPHRASE: passphrase }),
    local,
    expectWorking,
    release: async (version: string, defect?: Defect) =>
      signed(await laterVersion(installed, version, defect), key),
    upgrade: (file: string, observe = '1s') =>
      manage(`upgrade ${file} --at lab --yes --observe ${observe}`),
    /** Runs the command as a process, which never gets as far as the confirmation. */
    startUpgrade(file: string) {
      const words = [
        'upgrade',
        file,
        '--at',
        'lab',
        '--yes',
        '--observe',
        '3m',
        '--data-dir',
        manager.dataDir,
      ];
      const child = spawn(process.execPath, [syncerProgram, ...words], {
        env: cleanEnvironment(),
        stdio: 'ignore',
      });
      onEnd(() => child.kill('SIGKILL'));
      const exited = once(child, 'exit');
      return {
        async vanish(): Promise<void> {
          child.kill('SIGKILL');
          await exited;
        },
      };
    },
    /** Returns the warning that the manager shows. */
    async warning(): Promise<string | undefined> {
      return (await report()).conditions.find(({ code }: any) => code === 'upgrade-undone')?.text;
    },
  };
}
