// The applications of the benchmark, and the ways in which they restart.

import { setTimeout as wait } from 'node:timers/promises';
import { LoadClient } from '../../../daemon/lab/load-client.ts';
import { makeInstance, makeService } from '../../../daemon/lab/load-content.ts';
import { systemRandom } from '../../../daemon/support/random.ts';

export const services = Array.from({ length: 100 }, (_none, number) => ({
  ...makeService(number, 'storm', false).service,
  serviceId: `storm-${number}`,
}));
export const instancesEach = 20;
export const instances = services.length * instancesEach;
const restartMs = 5_000;

/** When the instance at this `share` (0 to 1) of all stops, and when its successor starts, as parts of `restartMs`. */
const restarts = {
  /** The registry is empty halfway, which looks like a loss of its data. */
  allStopFirst: (share: number) => ({ stop: share / 2, start: (1 + share) / 2 }),
  rolling: (share: number) => ({ stop: share, start: share }),
  /** Each stops within 3 s, and is back a second later. */
  sudden: (share: number) => ({ stop: 0.6 * share, start: 0.6 * share + 0.2 }),
};
export type Restart = keyof typeof restarts;

export function clientOf(url: string, connections = 16): LoadClient {
  return new LoadClient(url, { domain: 'default', project: 'default', connections });
}

export async function createServices(client: LoadClient): Promise<void> {
  await Promise.all(services.map((service) => client.createService({ service })));
}

/** Registers the first instances. */
export async function startAll(client: LoadClient): Promise<void> {
  await Promise.all(Array.from({ length: instances }, (_none, number) => start(client, 0, number)));
}

/** Replaces all instances by those of this generation, with new ids and addresses. */
export async function restartAll(
  client: LoadClient,
  generation: number,
  restart: Restart,
): Promise<void> {
  await Promise.all(
    Array.from({ length: instances }, async (_none, number) => {
      const at = restarts[restart](number / instances);
      await Promise.all([
        wait(at.stop * restartMs).then(() => client.unregister(idsOf(generation - 1, number))),
        wait(at.start * restartMs).then(() => start(client, generation, number)),
      ]);
    }),
  );
}

/** Neighbours belong to different applications, so that every poll finds many of them changed. */
function idsOf(generation: number, number: number) {
  return {
    serviceId: `storm-${number % services.length}`,
    instanceId: `${generation}-${number}-i`,
  };
}

function start(client: LoadClient, generation: number, number: number): Promise<void> {
  const { serviceId, instanceId } = idsOf(generation, number);
  const instance = makeInstance(instanceId, generation * instances + number, 30, systemRandom);
  return client.register(serviceId, { ...instance, properties: { generation: `${generation}` } });
}
