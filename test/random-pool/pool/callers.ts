// The providers behind the registered addresses, and consumers that never forget the port of a copy.

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { promisify } from 'node:util';
import type { PastChange } from '../../support/checker/history.ts';
import { presentName, type Instance, type Site } from '../model/model.ts';
import type { RealMachine } from './machine.ts';

/** A port of a syncer that a copy has or has had. */
export interface KnownPort {
  readonly registry: string;
  readonly port: number;
  /** That of the instance. */
  readonly endpoint: string;
  /** Whether the registry has listed it without a break. */
  isListed: boolean;
  /** The ids of the copies that have it. There are two while one replaces the other. */
  readonly ids: Set<string | undefined>;
  /** The port that the instance had at the old registry, when this site finished its move. */
  formerPort?: number | undefined;
}

export const portOf = (endpoint: string): number => Number(new URL(endpoint).port);

/** Returns the endpoint that the application has registered. It repeats it in a property, which copies keep. */
export function registeredEndpoint(instance: PastChange['instance']): string | undefined {
  return instance?.properties?.registeredAt ?? instance?.endpoints?.join();
}

export const greetingOf = ({ site, service, endpoint }: Instance): string =>
  `${site} ${service} ${portOf(endpoint)}`;

/** It goes on answering after its instance has ended, so that a call which is still carried there shows. */
export async function startProvider(host: string, instance: Instance): Promise<void> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', () => socket.end(`${greetingOf(instance)}\n`));
  });
  await once(server.listen(portOf(instance.endpoint), host), 'listening');
}

/** Calls ports of a machine from its consumer's host. Returns the greetings of those that answer. */
export async function callPorts(
  machine: RealMachine,
  ports: readonly number[],
): Promise<ReadonlyMap<number, string>> {
  if (ports.length === 0) return new Map();
  // A shell starts much faster than Node.
  const call = `exec 3<>/dev/tcp/${machine.host.address}/$0 && echo >&3 && read -t 3 -u 3 line && echo "$0=$line"`;
  const script = `for port in ${ports.join(' ')}; do timeout 5 bash -c '${call}' $port & done; wait`;
  const [file = '', ...args] = machine.consumer!.wrap(['sh', '-c', script]);
  const { stdout: lines } = await promisify(execFile)(file, args);
  return new Map(
    [...lines.matchAll(/^(\d+)=(.*)$/gm)].map(([, port, line]) => [Number(port), line!]),
  );
}

export class KnownPorts {
  #all: KnownPort[] = [];

  /** Takes the changes of a registry in their order. */
  follow(registry: string, { kind, what, instance }: PastChange): void {
    const endpoint = registeredEndpoint(instance);
    const [address] = instance?.endpoints ?? [];
    const isCalled = address !== undefined && address !== endpoint && kind !== 'instance-removed';
    const port = isCalled ? portOf(address) : undefined;
    const isWiped = kind === 'server' && what.includes('data: lose');
    const affected = this.#all.filter(
      (one) => one.registry === registry && (isWiped || one.endpoint === endpoint),
    );
    const id = instance?.instanceId;
    for (const one of affected) {
      if (isWiped) one.ids.clear();
      else if (isCalled) one.ids.add(id);
      else one.ids.delete(id);
      one.isListed &&= one.ids.size > 0;
    }
    if (port !== undefined && !affected.some((one) => one.port === port))
      this.#all.push({ registry, port, endpoint: endpoint!, isListed: true, ids: new Set([id]) });
  }

  /** Call it before a move is finished, and the returned function afterwards. */
  carryOver(site: Site): () => void {
    const listedAt = (wanted: string | undefined): readonly KnownPort[] =>
      this.#all.filter(
        (one) => one.isListed && presentName({ sites: [site] }, one.registry) === wanted,
      );
    const [old, fresh] = [listedAt(site.name), listedAt(site.movingTo)];
    return () => {
      for (const one of fresh)
        one.formerPort = old.find(({ endpoint }) => endpoint === one.endpoint)?.port;
    };
  }

  /**
   * Forgets what no syncer of the site can know: after a loss of data, the ports that its registry does not list, and in a
   * move, those of the registries that earlier moves have left behind.
   */
  at(site: Site): readonly KnownPort[] {
    const { name, names, movingTo, recent } = site;
    const isHere = ({ registry }: KnownPort): boolean => names.includes(registry);
    const isKnown = ({ registry, isListed }: KnownPort): boolean =>
      [name, movingTo].includes(presentName({ sites: [site] }, registry))
        ? isListed || recent.forgottenPorts !== true
        : movingTo === undefined && recent.forgottenPorts !== true;
    this.#all = this.#all.filter((one) => !isHere(one) || isKnown(one));
    const known = this.#all.filter(isHere);
    if (recent.forgottenPorts === true) for (const one of known) one.formerPort = undefined;
    return known;
  }
}
