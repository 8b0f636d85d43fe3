// The driver for Apache ServiceComb ServiceCenter.

import type { ServiceKey } from '../../../model/service.ts';
import { assembleDriver } from '../../assemble.ts';
import type { DriverEnvironment } from '../../driver.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import { defineDriver, type BuiltInDriver } from '../../plugin/definition.ts';
import { createApi } from './api.ts';
import { createClient, type Client } from './client.ts';
import { fitKey } from './codec.ts';
import { consumerView, scopeOf } from './consumer-view.ts';
import { createHealthCheck } from './health-check.ts';
import { MongoDb } from './mongodb.ts';
import {
  servicecenter,
  serviceCenterSettings,
  tenantsOf,
  type ServiceCenterSettings,
} from './options.ts';
import { otherContent } from './other-content.ts';
import { Protections, type Counted } from './protections.ts';
import { createServerDefaults } from './server-defaults.ts';
import { defaultServiceId } from './service-id.ts';
import { createSink, renewBatchSize } from './sink.ts';
import { ServiceCenterSource, type SourceOptions } from './source.ts';

export const driver = defineDriver({
  ...servicecenter,
  api: 1,
  version: '1.0.0',
  renewBatchSize,
  create(options, environment) {
    const settings = serviceCenterSettings({ ...options, ...environment.registry });
    const { clock } = environment;
    return createDriver(settings, environment, (events) => createClient(settings, clock, events));
  },
});

/** `connect` in the environment replaces the client of the registry's etcd. */
export function createDriver(
  settings: ServiceCenterSettings,
  environment: DriverEnvironment & Pick<SourceOptions, 'connect'>,
  clientOf: (events: FailoverEvents) => Client,
): BuiltInDriver {
  const { clock, random, logger, connect } = environment;
  const { pollMinMs, ownersWaitMs } = settings;
  const assembly = { kind: servicecenter.kind, pollMinMs, ownersWaitMs };
  return assembleDriver(environment, assembly, ({ informer, lacks }) => {
    const client = clientOf({
      interrupted: (detail) => source.interrupted(detail),
      answered: () => informer.answered(),
    });
    const api = createApi(client);
    const capabilities = () => source.capabilities;
    const defaults = createServerDefaults(capabilities, () => clock.monotonicMs());
    const mongodb = new MongoDb(api, capabilities);
    const shared = { api, informer, defaults, mongodb, clock, logger };
    const source: ServiceCenterSource = new ServiceCenterSource({
      ...shared,
      settings,
      random,
      connect,
      isStale: (address) => client.servers?.isStale(address) === true,
    });
    const detailsWritten = source.detailsWritten.bind(source);
    const lacksService = (key: ServiceKey): boolean =>
      informer.current &&
      tenantsOf(settings).some(
        ({ domain, project }) => domain === key.domain && project === key.project,
      ) &&
      informer.cacheOf(key).serviceIdOf(key) === undefined &&
      !source.isUnreadable({ ...key, serviceId: defaultServiceId(fitKey(key)) });
    const count = (of: Counted): number | undefined => {
      const caches = tenantsOf(settings).map((tenant) => informer.cacheOf(tenant));
      const counts = caches.map((cache) => (of === 'services' ? cache.serviceCount : cache.listed));
      return informer.synced ? counts.reduce((sum, each) => sum + each, 0) : undefined;
    };
    return {
      source,
      servers: client.servers?.monitoredBy(
        createHealthCheck(client, tenantsOf(settings), () => source.hasSeveralDatabases),
      ),
      replication: () => source.replication,
      keepsAccessLists: () => source.keepsAccessLists,
      sink: createSink({
        ...shared,
        lacks: (ref) => lacks(ref) && !source.isUnreadable(ref),
        lacksService,
        capabilities,
        keepsAccessLists: () => source.keepsAccessLists,
        protections: new Protections({ clock, capabilities, count }),
        creating: () => source.creating(),
        detailsWritten,
      }),
      // A longer host name is cut, and kept in the properties.
      traits: {
        maxHostNameLength: Infinity,
        longestLeaseSeconds: () => mongodb.longestLeaseSeconds ?? capabilities()?.ttlSeconds,
      },
      normalise: (instance) => defaults.normalise(instance),
      // Nothing is lost, because values that do not fit are kept in the properties.
      losses: () => [],
      consumerView,
      scopeOf,
      async consumersOf(service, signal) {
        const read = await api.consumers(service, service.serviceId, signal);
        return read.ok ? read.value : undefined;
      },
      otherContent: (signal) =>
        otherContent(
          api,
          tenantsOf(settings),
          signal,
          (ref) =>
            informer.cacheOf(ref).service(ref.serviceId) !== undefined && !source.isUnreadable(ref),
        ),
      close: () => client.close(),
    };
  });
}
