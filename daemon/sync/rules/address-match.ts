// Matches the endpoints of an instance against the `address` of a rule. Consumers may call any of them, so a rule that
// includes needs all to match, and a rule that excludes needs only one.

import { isIP, isIPv4 } from 'node:net';
import { inNetworks, readNetwork } from '../../model/network.ts';
import type { Rule } from '../../model/rules.ts';
import { readAddress } from '../../support/address.ts';
import { withLastResults } from '../../support/memoised.ts';
import { compilePattern } from './patterns.ts';

export function compileAddress(
  address: string,
  action: Rule['action'],
): (endpoints: readonly string[]) => boolean {
  const isAt = compileHost(address);
  if (action === 'exclude') return (endpoints) => hostsIn(endpoints).spellings.some(isAt);
  return (endpoints) => endpoints.length > 0 && hostsIn(endpoints).readings.every(isAt);
}

/** Read once for all rules that are tried on an instance. */
const hostsIn = withLastResults(1, (endpoints: readonly string[]) => {
  const [spellings, readings]: [string[], string[]] = [[], []];
  for (const [written, resolved] of endpoints.map(hostsOf)) {
    spellings.push(resolved);
    readings.push(resolved);
    if (written === resolved) continue;
    spellings.push(written);
    // Clients may disagree about an unusual spelling, such as `010.2.0.6`, but not about one of IPv6.
    if (isIP(written) !== 6) readings.push(written);
  }
  return { spellings, readings };
});

function compileHost(address: string): (host: string) => boolean {
  if (readNetwork(address) !== undefined) return inNetworks([address]);
  const fits = compilePattern(plain(address));
  // `10.2.*` means addresses, not the name `10.2.example.com`.
  const isNumeric = /^\d[\d.*?]*$/.test(address) && address.includes('.');
  return (host) => fits(host) !== undefined && (!isNumeric || isIP(host) === 4);
}

/** Returns the host of an endpoint as it is written, and as an HTTP client reads it; empty if that fails. */
function hostsOf(endpoint: string): readonly [written: string, resolved: string] {
  const { authority, host } = readAddress(endpoint);
  if (isIPv4(host)) return [host, host];
  const withoutZone = authority.replace(/%[^\]]*(?=\])/, '');
  const url = URL.parse(`http://${isIP(authority) === 6 ? `[${authority}]` : withoutZone}`);
  return [plain(host), unmapped(plain(url?.hostname.replace(/^\[|\]$/g, '') ?? ''))];
}

/** Case and a final dot make no difference to a host name. */
function plain(host: string): string {
  return host.toLowerCase().replace(/\.$/, '');
}

/** Returns the IPv4 address in an IPv4-mapped one, which `URL` writes as `::ffff:a02:6`. */
function unmapped(host: string): string {
  const groups = /^::ffff:([\da-f]+):([\da-f]+)$/.exec(host)?.slice(1);
  const numbers = groups?.map((group) => Number.parseInt(group, 16));
  return numbers?.flatMap((number) => [number >> 8, number & 0xff]).join('.') ?? host;
}
