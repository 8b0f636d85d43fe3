// Slices contain only IP addresses. If an instance is registered with a host name, the name is
// resolved, and again from time to time.

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';

/** After this time, a name is resolved again. It is shorter than the interval of host-follower.ts. */
const maxAgeMs = 50_000;
const timeoutMs = 2_000;

export interface HostAddresses {
  /**
   * Returns the IP address of a host, or `undefined` if none is known. If it has several, one of this
   * family (`IPv4` or `IPv6`) is preferred.
   */
  of(host: string | undefined, family: string | undefined): Promise<string | undefined>;
}

/**
 * Returns the resolver. An address remains in use while DNS lists it, because the order may be
 * another one each time, and if the name cannot be resolved.
 */
export function createHostAddresses(nowMs: () => number): HostAddresses {
  const found = new Map<string, { address: string | undefined; untilMs: number }>();
  /** Returns the addresses of a name. The first one is that which other programs here use. */
  const addressesOf = async (host: string): Promise<readonly string[]> => {
    let timer: NodeJS.Timeout | undefined;
    const timedOut = new Promise<readonly []>((resolve) => {
      timer = setTimeout(() => resolve([]), timeoutMs).unref();
    });
    try {
      const all = await Promise.race([lookup(host, { all: true }), timedOut]);
      return all.map(({ address }) => address);
    } catch {
      return [];
    } finally {
      clearTimeout(timer);
    }
  };
  return {
    async of(host, family) {
      if (host === undefined || isIP(host) > 0) return host;
      const key = `${family} ${host}`;
      const known = found.get(key);
      if (known !== undefined && nowMs() < known.untilMs) return known.address;
      const listed = await addressesOf(host);
      const preferred = listed.filter((each) => `IPv${isIP(each)}` === family);
      const all = preferred.length > 0 ? preferred : listed;
      const isSame = all.length === 0 || all.some((each) => each === known?.address);
      const address = isSame ? known?.address : all[0];
      found.set(key, { address, untilMs: nowMs() + maxAgeMs });
      return address;
    },
  };
}
