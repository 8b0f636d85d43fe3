// The driver for Apache ServiceComb ServiceCenter: its description, and the connection of its
// parts.

import { serviceKeyText } from '../../../model/service.ts';
import {
  defineDriver,
  type BuiltInDriver,
  type OptionValues,
  type PluginEnvironment,
} from '../../plugin/definition.ts';
import { createApi } from './api.ts';
import { findingsOf } from './capabilities.ts';
import { fitService, restoreService } from './codec.ts';
import { createServerDefaults } from './server-defaults.ts';
import { createClient } from './client.ts';
import { createInstanceWriter, renewBatch } from './sink.ts';
import { createMadeServices } from './made-services.ts';
import { servicecenter, serviceCenterSettings } from './options.ts';
import { createReader, type Reader } from './source.ts';
import { createServiceWriter } from './service-sink.ts';

export const driver = defineDriver({
  ...servicecenter,
  api: 1,
  version: '1.0.0',
  renewBatchSize: renewBatch,
  create,
});

function create(options: OptionValues, environment: PluginEnvironment): BuiltInDriver {
  const settings = serviceCenterSettings({ ...options, ...environment.registry });
  const { clock, logger } = environment;
  const nowMs = (): number => clock.monotonicMs();
  const http = createClient(settings, nowMs, {
    interrupted(detail) {
      logger.debug({ detail }, 'a connection to the registry was interrupted');
      reader.interrupted();
    },
    answered: () => reader.answered(),
  });
  const api = createApi(http);
  const habits = createServerDefaults(() => reader.capabilities, nowMs);
  const reader: Reader = createReader(api, settings, environment, () => http.address, habits);
  const made = createMadeServices();
  const instances = createInstanceWriter({
    api,
    habits,
    nowMs,
    server: () => reader.capabilities,
    isUnknown(tenant, serviceId, instanceId) {
      if (!reader.knows(tenant, serviceId)) return made.isFirst(tenant, serviceId, instanceId);
      made.seen(tenant, serviceId);
      return reader.lacks(tenant, serviceId, instanceId);
    },
    registered: (tenant, copy) => reader.registered(tenant, copy),
    takenOut(tenant, serviceId, instanceId) {
      habits.removed(instanceId);
      reader.takenOut(tenant, serviceId, instanceId);
    },
  });
  const services = createServiceWriter({
    api,
    logger,
    made,
    server: () => reader.capabilities,
    written: (ref) => reader.written(ref, ref.serviceId),
    takenOut: (ref) => reader.takenOut(ref, ref.serviceId),
  });

  /**
   * Service updates in progress. Instances wait for them, because the schemas of their service must
   * come first.
   */
  const updating = new Map<string, Promise<unknown>>();

  return {
    facts: () => ({
      kind: 'servicecenter',
      address: http.address,
      version: reader.capabilities?.version ?? 'unknown',
      findings:
        reader.capabilities === undefined
          ? {}
          : { ...findingsOf(reader.capabilities), ...reader.findings },
      roundMs: reader.loop.roundMs,
      intervalMs: reader.loop.intervalMs,
    }),
    start: (observer, memory) =>
      reader.start(
        {
          condition: (condition) => observer.condition(condition),
          changed: (change) =>
            observer.changed({
              ...change,
              services: change.services.map(restoreService),
              instances: change.instances.map((instance) => habits.told(instance)),
            }),
        },
        memory,
      ),
    async stop() {
      const stopped = reader.stop();
      await http.close();
      await stopped;
    },
    wake: () => reader.loop.wake(),
    awaited: (isAwaited) => reader.awaited(isAwaited),
    stopWaiting: () => reader.stopWaiting(),
    witnesses: () => reader.witnesses(),
    normalise: (instance) => habits.normalise(instance),
    // Nothing is lost, because values that do not fit are kept in the properties.
    losses: () => [],
    ...services,
    ensureService: (service, origin, signal) =>
      services.ensureService(fitService(service), origin, signal),
    async updateService(service, origin, signal) {
      const key = serviceKeyText(service);
      const update = services.updateService(fitService(service), origin, signal);
      updating.set(key, update);
      try {
        return await update;
      } finally {
        if (updating.get(key) === update) updating.delete(key);
      }
    },
    ...instances,
    async putInstance(key, copy, signal) {
      if (updating.size > 0) await updating.get(serviceKeyText(key))?.catch(() => undefined);
      return instances.putInstance(key, copy, signal);
    },
  };
}
