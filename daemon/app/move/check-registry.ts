// Finds out which registry answers at an address, and whether a syncer can use it, before anything is changed.

import { lookup } from 'node:dns/promises';
import { isDeepStrictEqual } from 'node:util';
import { SyncerError } from '../../../proto/errors.ts';
import { probeRegistry } from '../../../proto/probes/registry-probe.ts';
import type { Config } from '../../config/schema.ts';
import { likenessOf, sampleOf } from '../../model/registry-sample.ts';
import type { Instance } from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import { probeRegistryOnce } from '../../monitor/diagnostics/context.ts';
import { isLoopback } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';

type Registry = Config['registry'];

/** What a person has said about a registry. Addresses are separated by commas, and either may be empty. */
export interface NamedRegistry {
  readonly addresses: string;
  readonly kind: string;
}

const readTimeoutMs = 20_000;

/** Returns the kind and the complete addresses. Rejects with `move.no-registry` or `move.other-kind`. */
export async function identifyRegistry({ addresses: typed, kind }: NamedRegistry) {
  const addresses = typed.split(/[\s,]+/).filter((address) => address !== '');
  const probes = await Promise.all(addresses.map(probeRegistry));
  const found = probes.find(({ ok }) => ok)?.found;
  // An external driver may speak to any product, and a registry with a login may not say what it is.
  const isBuiltIn = /^[a-z]+$/.test(kind);
  if (found !== undefined && isBuiltIn && found !== kind) {
    throw new SyncerError('move.other-kind', { address: typed, found, kind });
  }
  if (found === undefined && kind === '') {
    const [first] = probes;
    const detail = first?.found === 'http' ? `HTTP ${first.detail.status}` : first?.detail.reason;
    throw new SyncerError('move.no-registry', { address: typed, detail: detail ?? typed });
  }
  return {
    kind: kind === '' ? (found ?? '') : kind,
    addresses: addresses.map((address, at) => String(probes[at]?.detail.address ?? address)),
  };
}

/** Reads the registry once with its driver, and returns a sample of it. Rejects with `move.registry-unusable`. */
export async function readRegistry(config: Config, clock: Clock): Promise<string> {
  let instances: readonly Instance[] = [];
  const signal = AbortSignal.timeout(readTimeoutMs);
  const { error } = await probeRegistryOnce(config, clock, signal, (change) => {
    instances = instances.concat(change.instances);
  }).catch((thrown: unknown) => {
    if (!signal.aborted) throw thrown;
    return { error: { reason: 'unreachable', detail: 'ETIMEDOUT' } };
  });
  if (error === undefined) {
    return sampleOf(instances.filter(({ properties }) => !readInstanceStamp(properties)));
  }
  throw new SyncerError('move.registry-unusable', {
    address: config.registry.addresses.join(', '),
    cause: error.reason === 'refused-rights' ? 'login' : 'other',
    detail: error.detail,
  });
}

/** Other namespaces or tenants of one server are another registry. */
export async function isSameRegistry(
  one: { readonly registry: Registry; readonly sample: string },
  other: { readonly registry: Registry; readonly sample: string },
): Promise<boolean> {
  const [left, right] = [one.registry, other.registry];
  if (left.kind !== right.kind) return false;
  const partOf = ({ options, tenants }: Registry) => {
    const { namespace, datacenter, kubeconfig, context } = options;
    return [namespace, datacenter, kubeconfig, context, tenants];
  };
  if (!isDeepStrictEqual(partOf(left), partOf(right))) return false;
  if (likenessOf(one.sample, other.sample) === 'same') return true;
  const [here, there] = await Promise.all([serversOf(left), serversOf(right)]);
  return here.some((server) => there.includes(server));
}

async function serversOf({ addresses }: Registry): Promise<readonly string[]> {
  const servers = addresses.map(async (address) => {
    const { hostname, port, pathname } = new URL(address);
    const hosts = await lookup(hostname, { all: true }).catch(() => [{ address: hostname }]);
    // A proxy may serve several registries at one port.
    const place = `${port}${pathname.replace(/\/(?:eureka|nacos)?\/*$/, '')}`;
    return hosts.map((host) => `${isLoopback(host.address) ? 'localhost' : host.address} ${place}`);
  });
  return (await Promise.all(servers)).flat();
}
