// The driver of a workstation: there is nothing to read, and nowhere to write.

import { noRegistry } from '../../../proto/status/workstation.ts';
import type { DriverEnvironment, RegistryDriver, WriteResult } from '../driver.ts';

const refuse = (): Promise<WriteResult<never>> =>
  Promise.resolve({
    ok: false,
    failure: { code: 'invalid', retry: false, detail: 'a workstation has no registry' },
  });

export function createEmptyDriver({ clock }: DriverEnvironment): RegistryDriver {
  return {
    kind: noRegistry,
    facts: () => ({
      kind: noRegistry,
      address: '',
      version: '',
      findings: {},
      roundMs: undefined,
      intervalMs: undefined,
    }),
    start(observer) {
      observer.changed({
        services: [],
        instances: [],
        removedInstances: [],
        removedServices: [],
        seenAtMs: clock.nowMs(),
      });
      observer.condition({ state: 'answering' });
    },
    stop: () => Promise.resolve(),
    wake: () => undefined,
    ensureService: refuse,
    updateService: refuse,
    releaseService: refuse,
    removeService: refuse,
    putInstance: refuse,
    removeInstance: refuse,
    renew: refuse,
    readInstance: refuse,
    normalise: (instance) => instance,
    losses: () => [],
    renewBatchSize: 1,
  };
}
