// Polls each server, and registers and deletes what it lists at the other sites. It proves no removal, checks no owner,
// and copies only addresses. A message names the sites that it must neither read nor write, as if their syncer were dead.

import { setTimeout as wait } from 'node:timers/promises';
import { addressesIn } from '../../interop/soak/observer.ts';
import type { SoakSite } from '../../interop/soak/sites.ts';
import { connect, copyMark, type BareServer } from './bare-servers.ts';

const pauseMs = 400;
/** With more at a time, a slow server would get ever more repeated writes. */
const maxWrites = 16;
/** A server whose list is this much older than that of another one is silent. */
const silenceMs = 3_000;
/** The servers of a cluster lose writes. One that a server does not show after this time is repeated there. */
const repairMs = 2_000;
/** Nacos drops a silent client after three minutes, whatever its lease. */
const nacosRenewalMs = 90_000;

interface Server extends BareServer {
  /** The services of its natives, by address. */
  natives: ReadonlyMap<string, string>;
  readMs: number;
  writes: number;
}

interface Copy {
  readonly name: string;
  readonly isPresent: boolean;
  /** `Infinity` during the write. */
  readonly writtenMs: number;
}

interface Site {
  readonly kind: string;
  readonly servers: readonly Server[];
  /** The last write for each address. */
  readonly copies: Map<string, Copy>;
}

let stopped: readonly string[] = [];
process.on('message', (kinds: readonly string[]) => (stopped = kinds));
process.on('disconnect', () => process.exit());

const given = JSON.parse(process.argv[2] ?? '') as Pick<SoakSite, 'kind' | 'addresses'>[];
const sites: Site[] = [];
for (const { kind, addresses } of given) {
  const connected = await Promise.all(addresses.map((url) => connect(kind, url)));
  const servers = connected.map((each) => ({ ...each, natives: new Map(), readMs: 0, writes: 0 }));
  sites.push({ kind, servers, copies: new Map() });
}
await Promise.all(sites.flatMap((site) => site.servers.map((server) => follow(site, server))));

async function follow(site: Site, server: Server): Promise<void> {
  for (;;) {
    await wait(pauseMs);
    if (stopped.includes(site.kind)) continue;
    const askedMs = performance.now();
    const content = await server.read().catch((error: unknown) => note(site, String(error)));
    if (content === undefined) continue;
    server.readMs = performance.now();
    server.natives = new Map(
      content.instances
        .filter(({ status, properties }) => status === 'UP' && properties.copy !== copyMark.copy)
        .map(({ endpoints, serviceId }) => [new URL(endpoints[0] ?? '').host, serviceId]),
    );
    for (const each of sites) if (!stopped.includes(each.kind)) update(each);
    if (site.servers.length > 1) repair(site, server, addressesIn(content), askedMs);
  }
}

function answering({ servers }: Site): readonly Server[] {
  const latestMs = Math.max(...servers.map(({ readMs }) => readMs));
  return servers.filter(({ readMs }) => latestMs - readMs < silenceMs);
}

function update(site: Site): void {
  const origins = sites.filter((other) => other !== site).flatMap(answering);
  const wanted = new Map(origins.flatMap(({ natives }) => [...natives]));
  const server = answering(site)[0]!;
  for (const [address, serviceId] of wanted) {
    if (site.copies.get(address)?.isPresent === true) continue;
    void write(site, server, address, `copy-${serviceId.toLowerCase()}`, true);
  }
  for (const [address, { name, isPresent }] of site.copies) {
    if (isPresent && !wanted.has(address)) void write(site, server, address, name, false);
  }
}

function repair(site: Site, server: Server, listed: ReadonlySet<string>, askedMs: number): void {
  for (const [address, { name, isPresent, writtenMs }] of site.copies) {
    const ageMs = askedMs - writtenMs;
    const isLost = ageMs > repairMs && listed.has(address) !== isPresent;
    const isExpiring = isPresent && site.kind === 'nacos' && ageMs > nacosRenewalMs;
    if (isLost || isExpiring) void write(site, server, address, name, isPresent);
  }
}

async function write(
  site: Site,
  server: Server,
  address: string,
  name: string,
  isPresent: boolean,
) {
  if (server.writes >= maxWrites || site.copies.get(address)?.writtenMs === Infinity) return;
  server.writes += 1;
  site.copies.set(address, { name, isPresent, writtenMs: Infinity });
  const [host = '', port = ''] = address.split(':');
  const copy = server.copyOf({ name, host, port: Number(port), properties: copyMark });
  const beganMs = performance.now();
  const error = await (isPresent ? copy.register(copyMark) : copy.remove()).then(() => '', String);
  server.writes -= 1;
  const writtenMs = performance.now();
  note(site, `${isPresent ? '+' : '-'} ${address} ${Math.round(writtenMs - beganMs)} ms ${error}`);
  // At a cluster, `repair` finds out whether a failed write is still needed.
  const isDone = error === '' || site.servers.length > 1;
  site.copies.set(address, { name, isPresent: isDone ? isPresent : !isPresent, writtenMs });
}

function note({ kind }: Site, text: string): undefined {
  process.stdout.write(`${new Date().toISOString()} ${kind} ${text}\n`);
}
