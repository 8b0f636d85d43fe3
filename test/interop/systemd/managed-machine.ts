// The virtual machine of the site lab-3, its manager ops, and a registry with applications for each.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { register } from '../../calls/calls.ts';
import { syncFindings } from '../../e2e/sites.ts';
import { startApplications } from '../../support/application.ts';
import { blameless, judgeHistory, readHistory } from '../../support/checker/history.ts';
import { startDaemon } from '../../support/daemon.ts';
import { createNetwork, type Host } from '../../support/netns.ts';
import { startRegistry, type RegistryKind } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { limitMs, VirtualMachine } from './virtual-machine.ts';

export type ManagedMachine = Awaited<ReturnType<typeof startManagedMachine>>;

export const eventually = <Value>(read: () => Value) =>
  expect.poll(read, { timeout: limitMs, interval: 3_000 });

/** Boots the machine with `packages` in /srv. `onEnd` gets what has to be stopped, also if the start fails. */
export async function startManagedMachine(
  packages: Readonly<Record<string, string>>,
  onEnd: (stop: () => unknown) => void,
  kindAtMachine: RegistryKind = 'lab',
) {
  const folder = await mkdtemp(join(tmpdir(), 'syncer-machine-'));
  onEnd(() => rm(folder, { recursive: true }));
  const network = createNetwork(2);
  onEnd(() => network.close());
  const [managerHost, machineHost] = network.hosts as [Host, Host];
  const { ownAddress } = network;

  const startSite = async (cluster: string, kind: RegistryKind) => {
    const registry = await startRegistry(kind, { host: ownAddress });
    onEnd(() => registry.close());
    const applications = startApplications(registry.url);
    onEnd(() => applications.stop());
    return { cluster, registry, applications };
  };
  const [ops, lab] = [await startSite('ops', 'lab'), await startSite('lab-3', kindAtMachine)];
  const manager = await startDaemon({
    cluster: ops.cluster,
    registries: [ops.registry.url],
    host: managerHost.address,
    gossipPort: 30190,
    rpcPort: 30191,
    // The checker would take a canary for a copy.
    env: { SYNCER_CANARY_EVERY_SECONDS: '0' },
    wrap: (command) => managerHost.wrap(command),
  });
  onEnd(() => manager.stop());
  const machine = await VirtualMachine.create(machineHost, folder, packages);
  onEnd(() => machine.cutPower());
  await machine.powerOn();

  /** Runs a command at the manager. Returns its JSON, and rejects if it fails. */
  const manage = async (line: string) => {
    const { code, out, error } = await askSyncer(manager.dataDir, [...line.split(' '), '--json']);
    expect(code, `${line}: ${out}${error}`).toBe(0);
    return JSON.parse(out);
  };

  let port = 8_000;
  /** Registers an instance at each site, which only a working syncer copies. */
  const addInstances = async (): Promise<void> => {
    for (const { applications } of [ops, lab]) {
      await register(applications, `service-${++port}`, { host: ownAddress, port });
    }
  };

  /** Waits until the registries agree, and checks in a lab's history that no copy was ever removed or doubled. */
  const expectInSync = async (): Promise<void> => {
    await eventually(() => syncFindings([ops, lab])).toEqual([]);
    for (const { registry } of [ops, lab].filter((site) => site.registry.kind === 'lab')) {
      expect(judgeHistory(await readHistory(registry.url))).toEqual(blameless);
    }
  };

  return {
    machine,
    ops,
    lab,
    ownAddress,
    managerDir: manager.dataDir,
    manage,
    addInstances,
    expectInSync,
  };
}
