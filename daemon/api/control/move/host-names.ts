// One registry may have the host name of an instance, and the other one its address. DNS tells that they are the same.

import dns from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import type { SiteService } from '../../../model/move.ts';
import { readAddress } from '../../../support/address.ts';
import { systemClock } from '../../../support/clock.ts';
import { expiringMap } from '../../../support/expiring-map.ts';
import { addressText } from '../../../sync/plan/twins.ts';
import { bareName } from '../../../sync/rules/former-names.ts';

const timeoutMs = 2_000;
const resolved = expiringMap<string, readonly string[]>(systemClock, {
  ttlMs: 300_000,
  max: 10_000,
});
let running: Promise<void> | undefined;

/** Looks up the host names of the services that are at both sites. What takes too long is there for a later report. */
export async function resolveHosts(
  old: Iterable<SiteService>,
  fresh: Iterable<SiteService>,
): Promise<void> {
  const atNew = Map.groupBy(fresh, ({ here }) => bareName(here));
  const hosts = [...old]
    .flatMap((service) => atNew.get(bareName(service.here))?.concat(service) ?? [])
    .flatMap((service) => [...service.providers()])
    .flatMap(({ addresses }) => addresses.map((address) => readAddress(address).host))
    .filter((host) => isIP(host) === 0 && !resolved.has(host));
  if (hosts.length === 0) return;
  running ??= resolveEach(new Set(hosts)).finally(() => (running = undefined));
  await Promise.race([running, setTimeout(timeoutMs, undefined, { ref: false })]);
}

/** Returns the service with the addresses of its host names as further aliases. */
export function withResolvedHosts(service: SiteService): SiteService {
  return {
    ...service,
    *providers() {
      for (const provider of service.providers()) {
        const found = provider.addresses
          .map(readAddress)
          .flatMap(({ host: name, port }) =>
            (resolved.get(name) ?? []).map((host) => addressText({ host, port })),
          );
        yield { ...provider, aliases: [...new Set([...provider.aliases, ...found])] };
      }
    },
  };
}

/** One at a time, because each takes one of the few threads that connections to the registry need, too. */
async function resolveEach(hosts: Iterable<string>): Promise<void> {
  for (const host of hosts) {
    const found = await dns.lookup(host, { all: true }).catch(() => []);
    resolved.set(
      host,
      found.map(({ address }) => address),
    );
  }
}
