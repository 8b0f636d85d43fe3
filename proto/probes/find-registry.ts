// Finds the registry that a person means by an address: at its usual port if the address has none, and nearby if
// something else answers there.

import {
  accountKey,
  pagePathOf,
  parseRegistryAddress,
  passwordKey,
  usualPorts,
} from '../text/registry-address.ts';
import { withDefaultPort, withScheme } from '../text/typed-text.ts';
import { probeRegistry, type ProbeHints } from './registry-probe.ts';
import type { ProbeResult } from './result.ts';

/**
 * Tries the first server of an address. A success has `detail.address` if the registry's API is at another address. A
 * failure has `detail.instead` if there are addresses to suggest. If the usual ports were tried, it has
 * `detail.registries` if several answer, or `detail.ports` if the host refuses all. Never rejects.
 */
export async function findRegistry(typed: string, given: ProbeHints = {}): Promise<ProbeResult> {
  const {
    addresses: [first = ''],
    settings,
    kind: ofScheme,
  } = parseRegistryAddress(typed, given.kind);
  const { [accountKey]: account, [passwordKey]: password = '' } = { ...settings };
  const kind = given.kind ?? ofScheme;
  const login = given.login ?? (account === undefined ? undefined : { account, password });
  const result = await probeRegistry(first, { kind, login });
  const { ok, found, detail } = result;
  // A failure has an address if that is invalid.
  const isSettled = ok ? found === (kind ?? found) : (detail.address ?? detail.login) !== undefined;
  if (isSettled) return result;

  const address = withScheme(first).replace(/\/+$/, '');
  const ports = [...usualPorts].filter(([name]) => name === (kind ?? name));
  const withPorts = ports.map(([, port]) => withDefaultPort(address, port));
  const atPorts = await registriesAt(
    withPorts.filter((other) => other !== address),
    { kind, login },
  );
  const [only] = atPorts;
  if (only !== undefined && atPorts.length === 1) return only;
  if (ok) return result;

  const isSilent = /ECONNREFUSED|ENOTFOUND|EAI_AGAIN|UNREACH|time/i.test(String(detail.reason));
  const others = only !== undefined || isSilent ? atPorts : await registriesAt(near(address), {});
  const instead = others.map((other) => other.detail.address).join(', ') || (detail.redirect ?? '');
  const isRefused =
    withPorts.some((other) => other !== address) && String(detail.reason).includes('ECONNREFUSED');
  const more = {
    ...(instead !== '' && { instead }),
    ...(atPorts.length > 1 && { registries: atPorts.length }),
    ...(instead === '' &&
      isRefused && { ports: [80, ...ports.map(([, port]) => port)].join(', ') }),
  };
  return { ...result, detail: { ...detail, ...more } };
}

async function registriesAt(
  addresses: readonly string[],
  hints: ProbeHints,
): Promise<readonly ProbeResult[]> {
  const results = addresses.map(async (address): Promise<ProbeResult> => {
    const result = await probeRegistry(address, hints);
    return { ...result, detail: { address, ...result.detail } };
  });
  return (await Promise.all(results)).filter(({ ok, detail }) => ok || detail.login !== undefined);
}

/** The usual mistakes: the path of a console, the other scheme, and the gRPC port of a Nacos. */
function near(address: string): readonly string[] {
  const { origin, protocol } = new URL(address);
  const otherScheme = address.replace(protocol, protocol === 'http:' ? 'https:' : 'http:');
  const api = pagePathOf(address)?.instead ?? origin;
  return [api.replace(/:9848$/, ':8848'), otherScheme].filter((other) => other !== address);
}
