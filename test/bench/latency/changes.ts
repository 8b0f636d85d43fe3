// Changes instances in one registry, and measures when a consumer finds each change there and in another one.

import { setTimeout as wait } from 'node:timers/promises';
import type { LoadClient } from '../../../daemon/lab/load-client.ts';
import { makeInstance, makeService } from '../../../daemon/lab/load-content.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { distribution, type Distribution } from '../statistics.ts';
import type { FindPoll, SeenInstance, WatchedService } from './find-poll.ts';

/** Parallel changes, each in another service. */
export const lanes = 3;
export const prefix = 'bench';
/** The pause between two changes of a lane is random, so that changes do not fall in step with polls. */
const longestPauseMs = 400;
/** An instance is not changed again for this long. */
const apartMs = 1_200;
/** Keeps samples from having the endpoint of another instance, which would be a conflict. */
const addressOffset = 1_000_000;

export const wholeLife = ['register', 'down', 'up', 'properties', 'removal'] as const;
type Kind = (typeof wholeLife)[number];

export interface Changes {
  readonly client: LoadClient;
  readonly here: FindPoll;
  readonly there: FindPoll;
  readonly kinds: readonly Kind[];
  /** The numbers of the services. Each gets one instance, so its registration is the first change there for a long time. */
  readonly services: readonly number[];
  readonly signal: AbortSignal;
}

/** Returns the milliseconds from sending a change until each registry shows it. */
export async function measureChanges({
  client,
  here,
  there,
  kinds,
  services,
  signal,
}: Changes): Promise<{ readonly here: Distribution; readonly there: Distribution }> {
  const delays = { here: [] as number[], there: [] as number[] };
  const changedMs = new Map<Sample, number>();
  const change = async (kind: Kind, sample: Sample): Promise<void> => {
    const sinceMs = performance.now() - (changedMs.get(sample) ?? -apartMs);
    await wait(Math.max(apartMs - sinceMs, Math.random() * longestPauseMs), undefined, { signal });
    const sentMs = performance.now();
    const seen = async (poll: FindPoll, into: number[]): Promise<void> => {
      into.push(
        (await poll.seenAt(sample.service, (found) => shows(kind, sample, found))) - sentMs,
      );
    };
    await Promise.all([
      write(client, kind, sample),
      seen(here, delays.here),
      seen(there, delays.there),
    ]);
    changedMs.set(sample, performance.now());
  };
  const samples = await Promise.all(services.map((number) => sampleIn(client, number)));
  await Promise.all(
    Array.from({ length: lanes }, async (_none, lane) => {
      const own = samples.filter((_sample, index) => index % lanes === lane);
      // Several instances at a time, each at another stage of its life.
      for (let next = 0; next < own.length + kinds.length - 1; next++) {
        for (const [stage, kind] of kinds.entries()) {
          const sample = own[next - stage];
          if (sample !== undefined) await change(kind, sample);
        }
      }
    }),
  );
  return { here: distribution(delays.here), there: distribution(delays.there) };
}

interface Sample {
  readonly service: WatchedService;
  readonly serviceId: string;
  readonly instanceId: string;
  /** The property that identifies it on both sides, because ids differ. */
  readonly mark: string;
  readonly number: number;
}

async function sampleIn(client: LoadClient, number: number): Promise<Sample> {
  const { service } = makeService(number, prefix, false);
  const serviceId = await client.createService({ service });
  const instanceId = `${prefix}-sample-${number}`;
  return { service, serviceId, instanceId, mark: String(number), number: addressOffset + number };
}

async function write(client: LoadClient, kind: Kind, sample: Sample): Promise<void> {
  const { serviceId, instanceId, mark, number } = sample;
  switch (kind) {
    case 'register': {
      const instance = makeInstance(instanceId, number, 30, systemRandom);
      return client.register(serviceId, { ...instance, properties: { mark } });
    }
    case 'down':
      return client.setStatus(sample, 'DOWN');
    case 'up':
      return client.setStatus(sample, 'UP');
    case 'properties':
      return client.setProperties(sample, { mark, changed: 'yes' });
    case 'removal':
      return client.unregister(sample);
  }
}

/** Whether a find shows what `write` wrote. */
function shows(kind: Kind, { mark }: Sample, found: readonly SeenInstance[]): boolean {
  const instance = found.find(({ properties }) => properties.mark === mark);
  switch (kind) {
    case 'register':
      return instance !== undefined;
    case 'down':
      // Its copy is withheld.
      return instance?.status !== 'UP';
    case 'up':
      return instance?.status === 'UP';
    case 'properties':
      return instance?.properties.changed === 'yes';
    case 'removal':
      return instance === undefined;
  }
}
