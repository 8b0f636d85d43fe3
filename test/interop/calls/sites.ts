// Machines on one bridge, where the test process plays providers and consumers. A firewall makes a machine an edge.

import { execFileSync } from 'node:child_process';
import { expect, type TestContext } from 'vitest';
import {
  listen,
  namedServer,
  patiently,
  register,
  untilCopy,
  type Address,
} from '../../calls/calls.ts';
import { askJson, startMachine } from '../../network/edge-sites.ts';
import type { Machine, MachineOptions } from '../../network/machines.ts';
import { startApplications } from '../../support/application.ts';
import { internetUnavailable } from '../../support/internet.ts';
import { commandOn, createNetwork } from '../../support/netns.ts';

/** Skips the test where the network cannot be created. */
export function createSites(context: TestContext, machines: number) {
  const reason = internetUnavailable();
  if (reason !== undefined) context.skip(reason);
  const network = createNetwork(machines);
  context.onTestFinished(() => network.close());
  const { ownAddress } = network;
  const unused = [...network.hosts];
  return {
    ownAddress,
    start(name: string, role: 'hub' | 'edge', options?: MachineOptions): Promise<Machine> {
      const host = unused.shift()!;
      if (role === 'edge') {
        const rule = `-A INPUT -i eth0 ! -s ${ownAddress} -m state --state NEW -j DROP`;
        const [file, ...words] = commandOn(host, ['iptables', ...rule.split(' ')]);
        execFileSync(file, words);
      }
      return startMachine(context, name, host, ownAddress, { settings: {}, ...options });
    },
    hostOf: ({ address }: Machine) => network.hosts.find((host) => host.address === address),
    /** Registers a server at a site. By default, it is a new one that answers with the name. */
    async provide({ url }: Machine, name: string, address?: Address): Promise<void> {
      const applications = startApplications(url);
      context.onTestFinished(() => applications.stop());
      await register(applications, name, address ?? (await listen(namedServer(name), ownAddress)));
    },
  };
}

/** Runs the command at each end. */
export async function allowCalls(
  from: Machine,
  to: Machine,
  names: readonly string[],
): Promise<void> {
  const services = names.map((name) => `--service ${name}`).join(' ');
  await askJson(from, `calls request ${to.cluster} ${services} --yes`);
  for (const name of names) await untilCopy(from.url, name, 'DOWN');
  await expect
    .poll(() => to.ask('calls --json'), patiently)
    .toContain(`"waitingCount": ${names.length}`);
  await askJson(to, `calls allow ${from.cluster} --yes`);
}
