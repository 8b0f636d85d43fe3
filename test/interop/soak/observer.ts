// Reads every server of every site once a second, as consumers do.

import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import {
  unexplainedSeconds,
  type ConsumersLog,
  type Episode,
} from '../../support/checker/consumers-log.ts';
import type { RegistryContent } from '../../support/checker/read-registry.ts';
import type { SoakSite } from './sites.ts';

/** Tells `log` what the servers list, until the signal. `listed.log` in the folder `logs` gets each change. */
export async function observe(
  sites: readonly SoakSite[],
  log: ConsumersLog,
  logs: string,
  signal: AbortSignal,
): Promise<void> {
  const looking = sites.flatMap(({ kind, servers }) =>
    servers.map(async ({ read }, server) => {
      let before: ReadonlySet<string> = new Set();
      while (!signal.aborted) {
        const askedMs = performance.now();
        const addresses = await read().then(addressesIn, () => undefined);
        if (addresses !== undefined) {
          log.look(kind, server, addresses, performance.now() - askedMs);
          await keepChanges(join(logs, 'listed.log'), `${kind}/${server}`, before, addresses);
          before = addresses;
        }
        await wait(1_000);
      }
    }),
  );
  await Promise.all(looking);
}

/** Appends what a server has begun or ceased to list to a file. */
async function keepChanges(
  file: string,
  server: string,
  before: ReadonlySet<string>,
  now: ReadonlySet<string>,
): Promise<void> {
  const changes = [...new Set([...before, ...now])]
    .filter((one) => before.has(one) !== now.has(one))
    .map(
      (address) =>
        `${new Date().toISOString()} ${server} ${now.has(address) ? '+' : '-'} ${address}\n`,
    );
  if (changes.length === 0) return;
  await appendFile(file, changes.join(''));
}

export function lineOf(episode: Episode): string {
  const { kind, reader, address, origin, fromMs } = episode;
  const at = new Date(performance.timeOrigin + fromMs).toISOString();
  const seconds = unexplainedSeconds(episode).toFixed(1);
  return `${kind} at ${reader}: ${address} of ${origin}, ${seconds} s, from ${at}`;
}

/** Returns the addresses that consumers would call: the first one of each instance that is UP. */
export function addressesIn({ instances }: RegistryContent): ReadonlySet<string> {
  return new Set(
    instances
      .filter(({ status }) => status === 'UP')
      .map(({ endpoints }) => new URL(endpoints[0] ?? 'rest://none').host),
  );
}
