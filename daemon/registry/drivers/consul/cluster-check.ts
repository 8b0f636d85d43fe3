// Checks whether all addresses lead to the same Consul. Otherwise, a wrong address would only be
// noticed after a failover, when the registry suddenly lacks our applications.

import type { ConsulApi } from './api.ts';

export interface ClusterCheck {
  /** Asks every address for the servers of its Consul. Some may take long to answer. */
  run(): Promise<void>;
  /** Two addresses without a common server, as a message for people. `undefined` if there are none. */
  readonly difference: string | undefined;
}

type Servers = ReadonlySet<string>;

export function createClusterCheck(
  api: Pick<ConsulApi, 'servers'>,
  addresses: readonly string[],
): ClusterCheck {
  let known: ReadonlyMap<string, Servers> = new Map();
  let difference: string | undefined;
  return {
    async run() {
      if (addresses.length < 2) return;
      const answering = new Map<string, Servers>();
      await Promise.all(
        addresses.map(async (address) => {
          const servers = await api.servers(address);
          if (servers.ok && servers.value.length > 0)
            answering.set(address, new Set(servers.value));
        }),
      );
      const next = new Map(answering);
      for (const [address, before] of known) {
        if (answering.has(address)) continue;
        // Servers may be replaced while an address does not answer. It then gets the present
        // servers of an address with which it had one in common.
        const companion = [...answering].find(([other]) => haveCommon(known.get(other), before));
        next.set(address, companion?.[1] ?? before);
      }
      known = next;
      difference = differenceIn([...next]);
    },
    get difference() {
      return difference;
    },
  };
}

function differenceIn(all: readonly (readonly [string, Servers])[]): string | undefined {
  for (const [index, [address, servers]] of all.entries()) {
    const other = all.slice(index + 1).find(([, theirs]) => !haveCommon(theirs, servers));
    if (other !== undefined) {
      return `${address} and ${other[0]} have no server in common: they are two registries`;
    }
  }
  return undefined;
}

function haveCommon(one: Servers | undefined, other: Servers): boolean {
  return one !== undefined && [...one].some((server) => other.has(server));
}
