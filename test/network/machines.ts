// Machines with their own network, host name and home directory, on which daemons run with nothing but the flags that
// a person types. Their registries stay on the bridge, so that they answer whatever address a machine has.

import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { startApplications } from '../support/application.ts';
import { compareSites } from '../support/checker/compare.ts';
import { watchByHistory } from '../support/checker/nothing-goes.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { realTime, startSharedClock, type TestClock } from '../support/clock/shared-clock.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { createNetwork, hostsUnavailable, type Host } from '../support/netns.ts';
import { pollFastForwarding } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';

export const limitMs = 90_000;

export interface Machine {
  /** Its host name, unless `start` is given another. Also the name of its site, unless it is a further replica. */
  readonly name: string;
  readonly cluster: string;
  readonly home: string;
  /** Of its registry. */
  readonly url: string;
  readonly address: string;
  readonly daemon: TestDaemon;
  readonly clock: TestClock;
  start(flags?: readonly string[], hostname?: string): Promise<void>;
  /** Runs `ip` on this machine. */
  ip(words: string): void;
  /** Replaces its address by another one of the subnet, as DHCP does. */
  changeAddress(to?: string): void;
  /** Registers one more instance in its registry: of its own service, `of-SITE`, or of a new one. */
  readonly register: (serviceName?: string) => Promise<void>;
  /** Returns the data directories in its home directory. */
  dataDirs(): Promise<readonly string[]>;
  /** Returns the output of a command, without line breaks. */
  ask(words: string): Promise<string>;
  /** Returns `name address status` of each member, sorted. */
  members(): Promise<readonly string[]>;
  /** Returns the messages of its daemon that match. */
  logged(pattern: RegExp): readonly string[];
}

/** They share a clock that can skip through waits. Skips the test where namespaces cannot be created. */
export async function createMachines<const Names extends readonly string[]>(
  context: TestContext,
  ...names: Names
): Promise<{ readonly [Index in keyof Names]: Machine }> {
  const reason = hostsUnavailable();
  if (reason !== undefined) context.skip(reason);
  const network = createNetwork(names.length);
  context.onTestFinished(() => network.close());
  const clock = await startSharedClock();
  context.onTestFinished(() => clock.close());
  const machines = network.hosts.map((host, index) =>
    createMachine(context, names[index] ?? '', host, network.ownAddress, { clock }),
  );
  return (await Promise.all(machines)) as never;
}

/** What a person has set up on a machine, for every start. */
export interface MachineOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** The content of its configuration file. */
  readonly settings?: object;
  /** In place of a lab. No flag names it, so its address belongs into `settings`, where it can be changed. */
  readonly registry?: Pick<Machine, 'url' | 'register'>;
  /** The program to run, if it is not the version under test. */
  readonly program?: string;
  /** The default is real time. */
  readonly clock?: TestClock;
  /** Makes it a new machine without any settings, which is to become a replica of that site. */
  readonly replicaOf?: Machine;
}

async function createRegistry(
  { onTestFinished }: TestContext,
  cluster: string,
  bridge: string,
  clock: TestClock,
): Promise<Pick<Machine, 'url' | 'register'>> {
  const registry = await startRegistry('lab', { host: bridge, clock });
  const applications = startApplications(registry.url, undefined, clock);
  onTestFinished(async () => {
    applications.stop();
    await registry.close();
  });
  const own = await applications.service({ serviceName: `of-${cluster}` });
  await applications.instance(own);
  return {
    url: registry.url,
    async register(serviceName) {
      await applications.instance(
        serviceName === undefined ? own : await applications.service({ serviceName }),
      );
    },
  };
}

/** `bridge` is the address at which the host reaches the test process. */
export async function createMachine(
  context: TestContext,
  name: string,
  host: Host,
  bridge: string,
  { env, settings, registry, program, replicaOf, clock = realTime }: MachineOptions = {},
): Promise<Machine> {
  const home = await mkdtemp(join(tmpdir(), 'syncer-'));
  const cluster = replicaOf?.cluster ?? name;
  const { url, register } =
    replicaOf ?? registry ?? (await createRegistry(context, cluster, bridge, clock));
  let daemon: TestDaemon | undefined;
  let { address } = host;
  context.onTestFinished(async () => {
    await daemon?.stop('SIGKILL');
    await rm(home, { recursive: true, force: true, maxRetries: 5 });
  });
  const typed = ['--log-format', 'json'];
  if (replicaOf === undefined)
    typed.push(...(registry ? [] : ['--sc-addr', url]), '--cluster-name', cluster);
  if (settings !== undefined) {
    typed.push('--config', join(home, 'syncer.yaml'));
    await writeFile(join(home, 'syncer.yaml'), JSON.stringify(settings));
  }

  const machine: Machine = {
    name,
    cluster,
    url,
    home,
    clock,
    get address() {
      return address;
    },
    get daemon() {
      if (daemon === undefined) throw new Error(`${name} has not been started`);
      return daemon;
    },
    async start(flags = [], hostname = name) {
      const named = ['unshare', '--uts', 'sh', '-c', 'hostname "$0" && exec "$@"', hostname];
      daemon = await startDaemon({
        cluster,
        registries: [],
        dataDir: home,
        clock,
        env: { XDG_STATE_HOME: home, ...env },
        ...(program === undefined ? {} : { program }),
        wrap: (command) => host.wrap([...named, ...command.slice(0, 3), ...typed, ...flags]),
      });
    },
    ip: (words) => void execFileSync('ip', ['-n', host.name, ...words.split(' ')]),
    changeAddress(to) {
      machine.ip(`addr del ${address}/24 dev eth0`);
      address = to ?? address.replace(/\d+$/, (last) => String(Number(last) + 50));
      machine.ip(`addr add ${address}/24 dev eth0`);
    },
    register,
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

/**
 * Registers an instance at each site, and waits until every registry holds exactly what it should. The copies of
 * `absent` sites are not compared.
 */
export async function changesCross(
  machines: readonly Machine[],
  absent: readonly Machine[] = [],
): Promise<void> {
  for (const machine of machines) await machine.register();
  const differences = async (): Promise<true> => {
    const read = machines.map(async ({ cluster, url }) => ({
      cluster,
      content: await readRegistry(url),
    }));
    const first = compareSites(await Promise.all(read)).find(
      ({ detail }) => !absent.some(({ cluster }) => detail.startsWith(`${cluster}/`)),
    );
    if (first !== undefined) throw new Error(`${first.site} ${first.kind} ${first.detail}`);
    return true;
  };
  await eventually(machines, differences);
}

/** Waits until `check` no longer throws. */
export async function eventually(
  machines: readonly Machine[],
  check: () => unknown,
): Promise<void> {
  const clock = machines[0]?.clock ?? realTime;
  const passes = async (): Promise<true> => {
    await check();
    return true;
  };
  await pollFastForwarding(passes, limitMs, clock);
}

/** Watches the present instances. The returned function ends that, and lists those that were missing at any time. */
export async function watchInstances(
  machines: readonly Machine[],
): Promise<() => Promise<unknown>> {
  const monitor = await watchByHistory(machines);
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
