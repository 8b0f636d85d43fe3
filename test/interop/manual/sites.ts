// What the guides take for granted: registries with applications, and sites in a pool.

import { shellWord } from '../../../proto/text/typed-text.ts';
import { type AddMachine, type Machine } from './machines.ts';

const startLab = (machine: Machine) =>
  machine.start('syncer lab --listen 0.0.0.0:30100', /http:\/\//);

/** Registers an instance at the machine's lab. Its lease outlasts the test. */
export async function register(machine: Machine, name: string): Promise<void> {
  const post = (path: string, body: object) =>
    `curl -fsS http://127.0.0.1:30100/v4/default/registry/microservices${path} -d ${shellWord(JSON.stringify(body))}`;
  const service = { serviceId: name, serviceName: name, appId: 'shop', version: '1.0.0' };
  const healthCheck = { mode: 'push', interval: 900, times: 3 };
  const endpoints = [`rest://${machine.address}:8080`];
  const instance = { instanceId: 'first', hostName: 'host', endpoints, healthCheck };
  await machine.run([post('', { service }), post(`/${name}/instances`, { instance })].join('\n'));
}

/** Starts a lab on the machine, with one instance of each service. */
export async function withLab(machine: Machine, ...services: string[]) {
  const stopLab = await startLab(machine);
  for (const service of services) await register(machine, service);
  return { ...machine, stopLab };
}

export const startSite = (machine: Machine, name: string, flags = '') =>
  machine.start(
    `syncer daemon --cluster-name ${name} --registry-addr http://${machine.address}:30100 ${flags}`,
  );

export function codesIn(output: string): readonly string[] {
  return [...new Set(output.match(/(?:[0-9A-Z]{5}-){4,}[0-9A-Z]+/g))];
}

export async function invite(machine: Machine, command = 'syncer invite'): Promise<string> {
  return codesIn(await machine.run(command))[0] ?? '';
}

/** Starts two sites in a closed pool. The second has `orders` and `payments`, and the first has their copies. */
export async function twoSites(add: AddMachine, first: string, second: string) {
  const here = await withLab(add('10.0.0.5'));
  const there = await withLab(add('10.0.0.7'), 'orders', 'payments');
  await Promise.all([startSite(here, first), startSite(there, second)]);
  await there.run(`syncer join ${await invite(here)}`);
  await here.until('syncer status', 'imported 2');
  return [here, there] as const;
}

/** Restarts the lab without its data, and waits until the syncer has noticed. */
export async function loseData(machine: Awaited<ReturnType<typeof withLab>>): Promise<void> {
  await machine.stopLab();
  await startLab(machine);
  await machine.until('syncer status', 'instances may be missing');
}
