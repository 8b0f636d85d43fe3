// Asks the RPC port of a syncer for its gossip address. The walk-through of the original syncer names the RPC port in
// --join-addr, so the daemon, `doctor` and the wizard all accept it.

import { ChannelCredentials, Client } from '@grpc/grpc-js';
import {
  ReplicationServiceService,
  type GossipAddress,
} from '../gen/syncer/replication/v1/replication.ts';

const timeoutMs = 5_000;

/** Returns `undefined` if there is no answer: another program, or a refused certificate. */
export async function askGossipAddress(
  { host, port }: { readonly host: string; readonly port: number },
  credentials = ChannelCredentials.createInsecure(),
): Promise<{ readonly host: string; readonly port: number } | undefined> {
  const client = new Client(`dns:${host.includes(':') ? `[${host}]` : host}:${port}`, credentials, {
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
    'grpc.service_config_disable_resolution': 1,
    // An IP address is not a valid server name (RFC 6066). The credentials check who answers.
    'grpc.ssl_target_name_override': 'syncer',
  });
  const { path, requestSerialize, responseDeserialize } =
    ReplicationServiceService.getGossipAddress;
  const answer = await new Promise<GossipAddress | undefined>((resolve) => {
    const options = { deadline: Date.now() + timeoutMs };
    client.makeUnaryRequest(path, requestSerialize, responseDeserialize, {}, options, (_, found) =>
      resolve(found),
    );
  });
  client.close();
  if (answer === undefined || answer.port < 1 || answer.port > 65_535) return undefined;
  return { host: answer.host === '' ? host : answer.host, port: answer.port };
}
