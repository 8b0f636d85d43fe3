// The real informer and writer over the simulated registry.

import type { Instance } from '../../daemon/model/service.ts';
import { assembleDriver } from '../../daemon/registry/assemble.ts';
import type { RegistryDriver } from '../../daemon/registry/driver.ts';
import type { Clock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { ModelClient } from './model-client.ts';
import type { ModelRegistry } from './model-registry.ts';
import { createModelSink } from './model-sink.ts';
import { ModelSource } from './model-source.ts';

/** Owners are waited for as long as the lease of a simulated application. */
const settings = { kind: 'model', pollMinMs: 100, ownersWaitMs: 30_000 };

/** Returns the driver of one process, which runs on `clock`. */
export function driverOver(registry: ModelRegistry, clock: Clock): RegistryDriver {
  const environment = { clock, random: seededRandom(1), logger: silentLogger };
  const driver = assembleDriver<Instance>(environment, settings, ({ informer, lacks }) => {
    const client = new ModelClient(registry, clock, informer);
    return {
      source: new ModelSource(registry, client, informer),
      sink: createModelSink(registry, client, lacks),
      close: () => client.close(),
    };
  });
  return {
    ...driver,
    kind: settings.kind,
    renewBatchSize: 50,
    normalise: (instance) => instance,
    losses: () => [],
  };
}
