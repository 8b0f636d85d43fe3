// Replicas of earlier versions also announce `retire` and `withdraw` with a gossip event. This version shares them
// through etcd alone, and only receives the event, for clusters that are being upgraded.

import type { GossipPool } from '../mesh/gossip/pool.ts';
import type { Person } from '../model/person.ts';
import type { SyncEngine } from '../sync/types.ts';

const eventName = 'syncer-close';

interface RetireEvent {
  /** The cluster whose replicas it is for. */
  readonly of: string;
  /** The node that sent it. */
  readonly by: string;
  /** Empty if it is about all copies. */
  readonly site: string;
  readonly open: boolean;
  readonly person: Person | undefined;
}

export function followRetireEvents(
  own: { readonly cluster: string; readonly node: string },
  engine: Pick<SyncEngine, 'close' | 'reopen' | 'status'>,
  pool: Pick<GossipPool, 'onEvent'>,
): void {
  pool.onEvent((gossip) => {
    if (gossip.type !== 'user-event' || gossip.event.name !== eventName) return;
    const event = decode(gossip.event.payload);
    if (event?.of !== own.cluster || event.by === own.node) return;
    const site = event.site === '' ? undefined : event.site;
    // The event may arrive late, after the site has come back.
    const isBack = engine
      .status()
      .peers.some(({ cluster, link }) => cluster === site && link === 'connected');
    if (event.open) engine.reopen(site, event.person);
    else if (!isBack) engine.close(site, event.person);
  });
}

function decode(payload: Uint8Array): RetireEvent | undefined {
  try {
    const parsed = JSON.parse(new TextDecoder().decode(payload)) as Partial<RetireEvent> | null;
    const { of, by, site, open, person } = parsed ?? {};
    if (of === undefined || by === undefined || typeof site !== 'string') return undefined;
    return { of, by, site, open: open === true, person };
  } catch {
    return undefined;
  }
}
