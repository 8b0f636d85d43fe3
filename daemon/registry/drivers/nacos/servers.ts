// All ways in which the driver reaches the servers: HTTP calls, and subscriptions over gRPC.

import type { DriverEnvironment } from '../../driver.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import type { MonitoredServers } from '../../servers/server-set.ts';
import { createApi, type NacosApi } from './api.ts';
import { createNacosClient } from './client.ts';
import type { NacosAddress, NacosSettings } from './options.ts';
import { createSubscriptions, type PushEvents, type Subscriptions } from './push/subscriptions.ts';

export interface Servers {
  readonly api: NacosApi;
  /** Returns the server in use. */
  readonly address: () => NacosAddress;
  readonly subscribe: (events: PushEvents) => Subscriptions;
  readonly monitored?: MonitoredServers;
  close(): Promise<void>;
}

/** Connects at the first call. */
export function connect(
  settings: NacosSettings,
  { clock, random, logger }: DriverEnvironment,
  failover: FailoverEvents,
): Servers {
  const client = createNacosClient(settings, failover);
  const address = (): NacosAddress => client.address;
  const token = (server: NacosAddress): Promise<string | undefined> => client.token(server);
  // Each has its own API, so that a server that answers 404 does not change the version that the others are asked in.
  const checked = new Map(settings.addresses.map((each) => [each, createApi(client, settings)]));
  const nothing = {
    project: settings.projects[0] ?? 'default',
    group: settings.group,
    name: 'syncer-health-check',
  };
  return {
    // No server is stale, because every read asks all of them.
    monitored: client.servers.monitoredBy(async (server) => {
      const how = { address: server, use: 'check' } as const;
      const listed = await checked.get(server)?.service(nothing, how);
      const ready = listed?.ok === false ? listed : await checked.get(server)?.checkReadiness(how);
      return ready?.ok === false ? ready : { ok: true, value: {} };
    }),
    api: createApi(client, settings),
    address,
    subscribe: (events) =>
      createSubscriptions({ settings, clock, random, logger, events, address, token }),
    close: () => client.close(),
  };
}
