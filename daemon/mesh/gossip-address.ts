// Both sides of joining through an RPC port: what this syncer answers there, and how it asks another one.

import type { ChannelCredentials } from '@grpc/grpc-js';
import type { GossipAddress } from '../../proto/gen/syncer/replication/v1/replication.ts';
import { askGossipAddress } from '../../proto/probes/gossip-address.ts';
import type { Config } from '../config/schema.ts';
import { splitAddress } from '../config/addresses.ts';
import type { AskGossipAddress } from './membership/rpc-join.ts';
import { hostPort, isLoopback, isWildcard } from '../support/address.ts';

/** Returns the answer of this syncer, given the address that its gossip has started with. */
export function ownGossipAddress(
  { advertise, bind }: Config['gossip'],
  started: GossipAddress,
): GossipAddress {
  // A caller on another machine would take a loopback address for one of its own.
  const isDialled = isWildcard((advertise ?? bind).host) || isLoopback(started.host);
  return { host: isDialled ? '' : (advertise?.host ?? started.host), port: started.port };
}

/** `credentialsFor` returns the credentials for a host whose site is not known yet. */
export function gossipAddressClient(
  credentialsFor: (host: string) => ChannelCredentials,
): AskGossipAddress {
  return async (rpcAddress) => {
    const at = splitAddress(rpcAddress);
    const found = await askGossipAddress(at, credentialsFor(at.host));
    return found && hostPort(found.host, found.port);
  };
}
