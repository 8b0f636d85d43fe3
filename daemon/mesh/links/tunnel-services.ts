// What tunnels lead to: the transport of the member at their end, or the answer to a ping. Nothing else in its network.

import { once } from 'node:events';
import type { Member, Open } from '../../../proto/gen/syncer/link/v1/link.ts';
import type { Announced } from '../transport/paths.ts';
import type { Transport } from '../transport/transport.ts';
import type { TunnelRoute } from '../transport/types.ts';
import type { MemberRoute, Network } from './network.ts';
import type { TunnelStream } from './tunnels.ts';

/** Returns false for an unknown service. */
export function serveTunnel(transport: Transport, stream: TunnelStream, open: Open): boolean {
  const { service, from: address, relays } = open;
  if (service === 'ping') stream.end().resume();
  else if (service === 'rpc') transport.acceptTunnel(stream, { address, relays });
  return service === 'ping' || service === 'rpc';
}

export function asAnnounced({ id, site, rpc: address, dialsOut }: Member): Announced {
  return { id, site, address, dialsOut };
}

export function asTunnelRoute(network: Network, route: MemberRoute): TunnelRoute {
  const { link, member, relays } = route;
  return {
    id: [link, member, ...relays].map(({ id }) => id).join(),
    relays: relays.map(({ site }) => site),
    open: () => network.openTunnel(route, 'rpc'),
  };
}

export async function answersPing(
  network: Network,
  route: MemberRoute,
  timeoutMs: number,
): Promise<boolean> {
  return (await awaitFailure(network.openTunnel(route, 'ping'), timeoutMs)) === undefined;
}

/** Waits for the end of a tunnel that carries no data. Returns `undefined` if the member at its end has served it. */
export async function awaitFailure(
  stream: TunnelStream,
  timeoutMs: number,
): Promise<string | undefined> {
  try {
    await once(stream.resume(), 'end', { signal: AbortSignal.timeout(timeoutMs) });
    return stream.failure;
  } catch {
    return 'no answer';
  } finally {
    stream.destroy();
  }
}
