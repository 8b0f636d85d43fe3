// The driver for Netflix Eureka.

import { assembleDriver } from '../../assemble.ts';
import { createLosses } from '../../codec/losses.ts';
import { contentTextOf } from '../../codec/service-content.ts';
import {
  defineDriver,
  type BuiltInDriver,
  type BuiltInEnvironment,
  type OptionValues,
} from '../../plugin/definition.ts';
import { createApi } from './api.ts';
import { createClient } from './client.ts';
import { normaliseInstance } from './codec.ts';
import { consumerView } from './consumer-view.ts';
import * as fieldRows from './field-table.ts';
import { createHealthCheck } from './health-check.ts';
import { eureka, eurekaSettings } from './options.ts';
import { createRenew } from './renewals.ts';
import { createServerMonitor } from './server-monitor.ts';
import { createSink } from './sink.ts';
import { createSource, type App } from './source.ts';
import type { EurekaInstance } from './wire.ts';

export const driver = defineDriver({
  ...eureka,
  api: 1,
  version: '1.0.0',
  // A server needs about a second for these.
  renewBatchSize: 200,
  create,
});

function create(options: OptionValues, environment: BuiltInEnvironment): BuiltInDriver {
  const settings = eurekaSettings({ ...options, ...environment.registry });
  const { clock, random, logger } = environment;
  const assembly = { ...settings, kind: eureka.kind };
  return assembleDriver<EurekaInstance, App>(environment, assembly, ({ informer, tools }) => {
    const client = createClient(settings, informer);
    const api = createApi(client, settings);
    const monitor = createServerMonitor(api, settings, clock, logger);
    const renew = createRenew({ api, informer, monitor, clock, random });
    return {
      source: createSource({
        api,
        settings,
        informer,
        tools,
        monitor,
        clock,
        logger,
      }),
      servers: client.servers.monitoredBy(createHealthCheck(client, settings)),
      sink: createSink({ api, informer, monitor, renew, clock }),
      traits: {
        // A server that gets too few renewals no longer evicts anything, so long leases would keep dead natives listed.
        renewEveryMs: () => Math.min(settings.renewEveryMs, monitor.expectedRenewalMs),
        ignoresCase: true,
      },
      normalise: normaliseInstance,
      losses: createLosses(fieldRows, {
        normalise: normaliseInstance,
        carried: (_copy, _service, content) => contentTextOf(content),
      }),
      consumerView,
      close: () => client.close(),
    };
  });
}
