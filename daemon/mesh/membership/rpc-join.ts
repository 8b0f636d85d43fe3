// Joins through an RPC port as well as through a gossip port, because the walk-through of the original syncer names the
// RPC port in --join-addr.

import type { GossipPool, JoinFailure, JoinResult } from '../gossip/pool.ts';
import type { Logger } from '../../support/logger.ts';

/** Returns the gossip address behind an RPC address, or `undefined` if that port does not report it. */
export type AskGossipAddress = (rpcAddress: string) => Promise<string | undefined>;

export interface RpcJoin extends Pick<GossipPool, 'join'> {
  /** Returns the gossip address that a join address last led to. That is the address itself unless it is an RPC port. */
  gossipAddressOf(address: string): string;
}

/** A port with TLS may close the connection without an alert, which looks like any bad answer. */
const mayBeRpc = ({ reason }: JoinFailure): boolean =>
  reason === 'rpc-port' || reason === 'bad-answer';

export function createRpcJoin(
  pool: Pick<GossipPool, 'join'>,
  ask: AskGossipAddress,
  logger: Logger,
): RpcJoin {
  const known = new Map<string, string>();

  const redirect = async (failure: JoinFailure): Promise<JoinResult> => {
    const { address } = failure;
    const gossip = mayBeRpc(failure) ? await ask(address) : undefined;
    if (gossip === undefined) return { joined: 0, failures: [failure] };
    if (known.get(address) !== gossip) {
      const text = `${address} is an RPC port: joining through its gossip address, ${gossip}`;
      logger.info({ address, gossip }, text);
    }
    known.set(address, gossip);
    return pool.join([gossip]);
  };

  return {
    gossipAddressOf: (address) => known.get(address) ?? address,
    async join(addresses) {
      const direct = await pool.join(addresses);
      const redirected = await Promise.all(direct.failures.map(redirect));
      return {
        joined: redirected.reduce((sum, { joined }) => sum + joined, direct.joined),
        failures: redirected.flatMap(({ failures }) => failures),
      };
    },
  };
}
