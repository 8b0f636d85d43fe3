// Closing a site concerns all replicas of a cluster: the next leader must not bring its copies back. An event of the
// pool informs the others.

import type { Person } from '../model/person.ts';
import type { GossipPool } from '../mesh/gossip/pool.ts';
import type { Logger } from '../support/logger.ts';
import type { SyncEngine } from '../sync/types.ts';

const eventName = 'syncer-close';

interface Order {
  /** Whose replicas it is for. */
  readonly of: string;
  readonly by: string;
  /** Empty if it is about all copies. */
  readonly site: string;
  readonly open: boolean;
  /** Missing if its syncer does not report it. */
  readonly person?: Person;
}

/**
 * Returns the function that gives such an order (`ControlBackend.closeSite`), and follows the orders of other
 * replicas.
 */
export function closings(
  own: { readonly cluster: string; readonly node: string; readonly hasReplicas: boolean },
  engine: Pick<SyncEngine, 'close' | 'reopen' | 'status'>,
  pool: Pick<GossipPool, 'onEvent' | 'sendEvent'>,
  logger: Logger,
): (cluster: string | undefined, isOpen: boolean, by?: Person) => void {
  const carryOut = (site: string | undefined, isOpen: boolean, by?: Person): void => {
    if (isOpen) engine.reopen(site, by);
    else engine.close(site, by);
  };
  pool.onEvent((event) => {
    // Without replicas nobody else gives orders.
    if (!own.hasReplicas || event.type !== 'user-event' || event.event.name !== eventName) return;
    const order = readOrder(event.event.payload);
    if (order?.of !== own.cluster || order.by === own.node) return;
    // An old order that reaches a replica late: the site has come back since.
    const isBack = engine
      .status()
      .peers.some(({ cluster, link }) => cluster === order.site && link === 'connected');
    if (isBack && !order.open) return;
    carryOut(order.site === '' ? undefined : order.site, order.open, order.person);
  });
  return (cluster, isOpen, person) => {
    carryOut(cluster, isOpen, person);
    if (!own.hasReplicas) return;
    const order: Order = {
      of: own.cluster,
      by: own.node,
      site: cluster ?? '',
      open: isOpen,
      ...(person === undefined ? {} : { person }),
    };
    const payload = new TextEncoder().encode(JSON.stringify(order));
    pool.sendEvent(eventName, payload, false).catch((error: unknown) => {
      logger.error(
        { error: String(error) },
        'the other replicas could not be told which sites are closed',
      );
    });
  };
}

function readOrder(payload: Uint8Array): Order | undefined {
  try {
    const order = JSON.parse(new TextDecoder().decode(payload)) as Partial<Order> | null;
    const { of, by, site, open, person } = order ?? {};
    if (of === undefined || by === undefined || typeof site !== 'string') return undefined;
    const who = person === undefined ? {} : { person };
    return { of, by, site, open: open === true, ...who };
  } catch {
    return undefined;
  }
}
