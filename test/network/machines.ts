// Machines with their own network, host name and home directory, on which daemons run with nothing but the flags that
// a person types. Their registries stay on the bridge, so that they answer whatever address a machine has.

import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { startApplications } from '../support/application.ts';
import { compareSites } from '../support/checker/compare.ts';
import { monitorSites } from '../support/checker/monitor.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { createNetwork, hostsUnavailable, type Host } from '../support/netns.ts';
import { poll } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';

export const limitMs = 90_000;

export interface Machine {
  /** Also the name of its site, and its host name unless `start` is given another. */
  readonly cluster: string;
  /** Of its registry. */
  readonly url: string;
  readonly address: string;
  readonly daemon: TestDaemon;
  start(flags?: readonly string[], hostname?: string): Promise<void>;
  /** Runs `ip` on this machine. */
  ip(words: string): void;
  /** Replaces its address by another one of the subnet, as DHCP does. */
  changeAddress(): void;
  /** Registers one more instance in its registry. */
  register(): Promise<void>;
  /** Returns the data directories in its home directory. */
  dataDirs(): Promise<readonly string[]>;
  /** Returns the output of a command, without line breaks. */
  ask(words: string): Promise<string>;
  /** Returns `name address status` of each member, sorted. */
  members(): Promise<readonly string[]>;
  /** Returns the messages of its daemon that match. */
  logged(pattern: RegExp): readonly string[];
}

/** Skips the test where namespaces cannot be created. */
export async function createMachines<const Names extends readonly string[]>(
  context: TestContext,
  ...names: Names
): Promise<{ readonly [Index in keyof Names]: Machine }> {
  const reason = hostsUnavailable();
  if (reason !== undefined) context.skip(reason);
  const network = createNetwork(names.length);
  context.onTestFinished(() => network.close());
  const machines = network.hosts.map((host, index) =>
    createMachine(context, names[index] ?? '', host, network.ownAddress),
  );
  return (await Promise.all(machines)) as never;
}

async function createMachine(
  { onTestFinished }: TestContext,
  cluster: string,
  host: Host,
  bridge: string,
): Promise<Machine> {
  const home = await mkdtemp(join(tmpdir(), 'syncer-'));
  const registry = await startRegistry('lab', { host: bridge });
  const applications = startApplications(registry.url);
  let daemon: TestDaemon | undefined;
  let { address } = host;
  onTestFinished(async () => {
    await daemon?.stop('SIGKILL');
    applications.stop();
    await registry.close();
    await rm(home, { recursive: true, force: true });
  });
  const serviceId = await applications.service({ serviceName: `of-${cluster}` });
  await applications.instance(serviceId);

  const machine: Machine = {
    cluster,
    url: registry.url,
    get address() {
      return address;
    },
    get daemon() {
      if (daemon === undefined) throw new Error(`${cluster} has not been started`);
      return daemon;
    },
    async start(flags = [], hostname = cluster) {
      const named = ['unshare', '--uts', 'sh', '-c', 'hostname "$0" && exec "$@"', hostname];
      const typed = ['--sc-addr', registry.url, '--cluster-name', cluster, '--log-format', 'json'];
      daemon = await startDaemon({
        cluster,
        registries: [],
        dataDir: home,
        env: { XDG_STATE_HOME: home },
        wrap: (command) => host.wrap([...named, ...command.slice(0, 3), ...typed, ...flags]),
      });
    },
    ip: (words) => void execFileSync('ip', ['-n', host.name, ...words.split(' ')]),
    changeAddress() {
      machine.ip(`addr del ${address}/24 dev eth0`);
      address = address.replace(/\d+$/, (last) => String(Number(last) + 50));
      machine.ip(`addr add ${address}/24 dev eth0`);
    },
    async register() {
      await applications.instance(serviceId);
    },
    async dataDirs() {
      const entries = await readdir(join(home, 'syncer'), { withFileTypes: true });
      return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
    },
    async ask(words) {
      const [folder = ''] = await machine.dataDirs();
      const { out, error } = await askSyncer(join(home, 'syncer', folder), words.split(' '));
      return `${out} ${error}`.replaceAll(/\s+/g, ' ');
    },
    async members() {
      const { members } = JSON.parse(await machine.ask('members --json')) as {
        members: { name: string; address: string; port: number; status: string }[];
      };
      return members.map((one) => `${one.name} ${one.address}:${one.port} ${one.status}`).sort();
    },
    logged: (pattern) =>
      machine.daemon.log.map(({ msg }) => msg).filter((msg) => pattern.test(msg)),
  };
  return machine;
}

/** Registers an instance at each site, and waits until every registry holds exactly what it should. */
export async function changesCross(machines: readonly Machine[]): Promise<void> {
  for (const machine of machines) await machine.register();
  const differences = async (): Promise<true> => {
    const read = machines.map(async ({ cluster, url }) => ({
      cluster,
      content: await readRegistry(url),
    }));
    const [first] = compareSites(await Promise.all(read));
    if (first !== undefined) throw new Error(`${first.site} ${first.kind} ${first.detail}`);
    return true;
  };
  await poll(differences, limitMs, 250);
}

/** Watches the present instances. The returned function ends that, and lists those that were missing at any time. */
export async function watchInstances(
  machines: readonly Machine[],
): Promise<() => Promise<unknown>> {
  const monitor = monitorSites(machines);
  for (const { cluster, url } of machines) {
    const { instances } = await readRegistry(url);
    monitor.expect(
      cluster,
      instances.map((one) => `${one.serviceId}/${one.instanceId}`),
    );
  }
  return () => monitor.stop();
}

/** Makes a closed pool of two running sites. Returns the addresses in the invitation. */
export async function invite(host: Machine, guest: Machine): Promise<readonly string[]> {
  const invitation = JSON.parse(await host.ask('invite --json')) as {
    code: string;
    addresses: string[];
  };
  await guest.ask(`join ${invitation.code}`);
  return invitation.addresses;
}
