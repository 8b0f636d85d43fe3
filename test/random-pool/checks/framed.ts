// A daemon falls back to gRPC without a warning, so a history could pass although no framed stream works.

import { isEdge, isMember } from '../model/model.ts';
import type { Pool } from '../pool/pool.ts';

/** For a pool that has just been set up. Only two edges are sure to need a tunnel. */
export function checkFramed({ model, machines, recorder }: Pool): void {
  const edges = model.sites.filter((site) => isEdge(site) && isMember(site) && !site.isReleased);
  if (!model.isFramed || edges.length < 2) return;
  const snapshots = [...machines.values()].flatMap(({ name, log }) =>
    log.filter(({ wire }) => wire === 'framed').map(({ msg }) => `${name}: framed ${msg}`),
  );
  for (const line of snapshots) recorder.say(line);
  if (snapshots.length > 0) return;
  const detail = 'no snapshot has arrived on a framed stream';
  recorder.fail({ kind: 'unframed', sites: edges.map(({ id }) => id), detail });
}
