// All that decides the state of a service. Every list, page and answer passes it to `foundHere`, so they cannot differ.

import { withLostServices } from '../../../model/outage.ts';
import type { ServiceKey } from '../../../model/service.ts';
import type { Presence } from '../../../model/service-presence.ts';
import type { ControlBackend } from '../ports.ts';

/** With `isMeant`, other services may be missing. */
export function presenceOf(
  { engine, sites }: Pick<ControlBackend, 'engine' | 'sites'>,
  isMeant?: (key: ServiceKey) => boolean,
): Presence {
  const apart = sites.privateCopies();
  return {
    ...withLostServices(engine.presence(isMeant), engine.outages() ?? []),
    privateNetworks: new Map(apart.map(({ cluster, networks }) => [cluster, networks])),
  };
}
