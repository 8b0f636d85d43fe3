// All ways in which the driver reaches the servers: HTTP calls, and subscriptions over gRPC.

import type { DriverEnvironment } from '../../driver.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import { createApi, type NacosApi } from './api.ts';
import { createNacosClient } from './client.ts';
import type { NacosAddress, NacosSettings } from './options.ts';
import { createSubscriptions, type PushEvents, type Subscriptions } from './push/subscriptions.ts';

export interface Servers {
  readonly api: NacosApi;
  /** Returns the server in use. */
  readonly address: () => NacosAddress;
  readonly subscribe: (events: PushEvents) => Subscriptions;
  close(): Promise<void>;
}

/** Connects at the first call. */
export function connect(
  settings: NacosSettings,
  { clock, random, logger, compatibility }: DriverEnvironment,
  failover: FailoverEvents,
): Servers {
  const client = createNacosClient(settings, failover);
  const address = (): NacosAddress => client.address;
  const token = (server: NacosAddress): Promise<string | undefined> => client.token(server);
  return {
    api: createApi(client, settings, compatibility),
    address,
    subscribe: (events) =>
      createSubscriptions({ settings, clock, random, logger, events, address, token }),
    close: () => client.close(),
  };
}
