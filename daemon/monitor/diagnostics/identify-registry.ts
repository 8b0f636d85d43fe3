// Finds out which registry answers at an address, and whether a syncer can use it, before anything is changed.

import { lookup } from 'node:dns/promises';
import { isDeepStrictEqual } from 'node:util';
import { SyncerError } from '../../../proto/errors.ts';
import { findRegistry } from '../../../proto/probes/find-registry.ts';
import { findRedirect } from '../../../proto/probes/registry-probe.ts';
import type { ProbeResult } from '../../../proto/probes/result.ts';
import {
  accountKey,
  addressesKey,
  parseRegistryAddress,
  passwordKey,
  usualPorts,
  type RegistryAddress,
} from '../../../proto/text/registry-address.ts';
import { withDefaultPort, withScheme } from '../../../proto/text/typed-text.ts';
import type { ConfigEdit } from '../../config/live/types.ts';
import type { Config } from '../../config/schema.ts';
import { compareSamples, sampleOf } from '../../model/registry-sample.ts';
import type { Instance } from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import { probeRegistryOnce } from './context.ts';
import { isLoopback } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';

type Registry = Config['registry'];

/** What a person has said about a registry. The addresses and the kind may be empty. */
export interface NamedRegistry {
  readonly addresses: string;
  readonly kind: string;
  /** They take precedence over what the addresses say. */
  readonly edits: readonly ConfigEdit[];
}

const readTimeoutMs = 20_000;

/** Each command has its own error codes, whose remedies name its flags. */
const errorCodes = {
  'syncer move start': {
    absent: 'move.no-registry',
    login: 'move.needs-login',
    other: 'move.registry-unusable',
    'refused-rights': 'move.registry-unusable',
  },
  'syncer setup': {
    absent: 'setup.no-registry',
    login: 'setup.needs-login',
    other: 'setup.no-registry',
    'refused-rights': 'setup.needs-login',
  },
} as const;
type Command = keyof typeof errorCodes;

/** Returns the kind, and all settings of the registry. Rejects with a `SyncerError`. */
export async function identifyRegistry(
  { addresses: typed, kind: given, edits }: NamedRegistry,
  source: Command = 'syncer move start',
) {
  const parsed = parse(typed, given, source);
  const expected = given || parsed.kind;
  const [account, password] = [accountKey, passwordKey].map(
    (key) => edits.findLast((edit) => edit.key === key)?.value ?? parsed.settings[key],
  );
  const login =
    typeof account === 'string' && typeof password === 'string' ? { account, password } : undefined;
  const probes = await Promise.all(
    parsed.addresses.map((address) => findRegistry(address, { kind: expected, login })),
  );
  const found = probes.find(({ ok }) => ok)?.found;
  // An external driver may speak to any product, and a registry with a login may not say what it is.
  if (
    found !== undefined &&
    expected !== undefined &&
    /^[a-z]+$/.test(expected) &&
    found !== expected
  ) {
    throw new SyncerError('move.other-kind', { address: parsed.shown, found, kind: expected });
  }
  // The driver has `registry.tls`, so it can try the login that the probe did not send.
  const isWithheld = probes.some(({ detail }) => detail.login === 'withheld');
  const kind = given || (found ?? (isWithheld ? 'eureka' : undefined));
  if (kind === undefined) throw errorOf(parsed.shown, probes, source);
  const addresses = completed(parsed.addresses, probes, kind);
  const settings = {
    'registry.kind': kind,
    ...(addresses.length > 0 && { [addressesKey]: addresses }),
    ...parse(typed, kind, source).settings,
  };
  return {
    kind,
    edits: [
      ...Object.entries(settings).map(([key, value]): ConfigEdit => ({ key, value })),
      ...edits,
    ],
  };
}

function parse(typed: string, kind: string, source: string): RegistryAddress {
  const parsed = parseRegistryAddress(typed, kind);
  if (parsed.problem === undefined) return parsed;
  throw new SyncerError('config.registry-address', {
    value: parsed.shown,
    source,
    ...parsed.problem,
  });
}

/** A server that is down gets the usual port, if another one without a port was found there. */
function completed(
  addresses: readonly string[],
  probes: readonly ProbeResult[],
  kind: string,
): readonly string[] {
  const port = usualPorts.get(kind) ?? 0;
  const hasPort = (address: unknown): boolean => String(address).includes(`:${port}`);
  const wasAdded = probes.some(
    ({ detail }, at) => hasPort(detail.address) && !hasPort(addresses[at]),
  );
  return addresses.map((address, at) => {
    const url = withScheme(address);
    const isDown = probes[at]?.ok === false;
    return String(
      probes[at]?.detail.address ?? (wasAdded && isDown ? withDefaultPort(url, port) : address),
    );
  });
}

/** A server that answers says more than one that is down. */
function errorOf(address: string, probes: readonly ProbeResult[], command: Command): SyncerError {
  const codes = errorCodes[command];
  const probe = probes.find(({ found }) => found === 'http') ?? probes[0];
  const { status, reason, login, instead } = probe?.detail ?? {};
  const detail = status === undefined ? reason : `HTTP ${status}`;
  if (detail === undefined) return new SyncerError('move.no-address', { address });
  if (login !== undefined) return new SyncerError(codes.login, { address, detail, login });
  if (instead !== undefined)
    return new SyncerError('move.other-address', { address, detail, instead });
  return new SyncerError(codes.absent, { address, detail });
}

/** Reads the registry once with its driver, and returns a sample of it. Rejects with a `SyncerError`. */
export async function readRegistry(
  config: Config,
  clock: Clock,
  command: Command = 'syncer move start',
): Promise<string> {
  let instances: readonly Instance[] = [];
  const signal = AbortSignal.timeout(readTimeoutMs);
  const { error, address } = await probeRegistryOnce(config, clock, signal, (change) => {
    instances = instances.concat(change.instances);
  }).catch((thrown: unknown) => {
    if (!signal.aborted) throw thrown;
    return { address: '', error: { reason: 'unreachable', detail: 'ETIMEDOUT' } };
  });
  if (error === undefined) {
    return sampleOf(instances.filter(({ properties }) => !readInstanceStamp(properties)));
  }
  const instead = await findRedirect(address, error.detail);
  if (instead !== undefined) {
    throw new SyncerError('move.other-address', { address, detail: error.detail, instead });
  }
  const isLogin = error.reason === 'refused-rights';
  throw new SyncerError(errorCodes[command][isLogin ? 'refused-rights' : 'other'], {
    address: config.registry.addresses.join(', '),
    cause: isLogin ? 'login' : 'other',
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
  if (compareSamples(one.sample, other.sample) === 'same') return true;
  const [here, there] = await Promise.all([resolveServers(left), resolveServers(right)]);
  return here.some((server) => there.includes(server));
}

async function resolveServers({ addresses }: Registry): Promise<readonly string[]> {
  const servers = addresses.map(async (address) => {
    const { hostname, port, pathname } = new URL(address);
    const hosts = await lookup(hostname, { all: true }).catch(() => [{ address: hostname }]);
    // A proxy may serve several registries at one port.
    const place = `${port}${pathname.replace(/\/(?:eureka|nacos)?\/*$/, '')}`;
    return hosts.map((host) => `${isLoopback(host.address) ? 'localhost' : host.address} ${place}`);
  });
  return (await Promise.all(servers)).flat();
}
