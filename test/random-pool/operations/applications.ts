// Applications come, go, crash and change.

import { addInstance, loopback, runningAt, servicesOf, type Instance } from '../model/model.ts';
import { values, when, type Operation, type Operations, type Target } from './operation.ts';

/** Returns an operation on the oldest instance of a service. */
function onInstance(change: (instance: Instance) => Partial<Instance>): Operation {
  return {
    needsNoDaemon: true,
    choices({ model, site }) {
      const services = new Set(runningAt(model, site).map(({ service }) => service));
      return when(!site.isRegistryDown, values([...services]));
    },
    apply({ model, site, value }) {
      const instance = runningAt(model, site).find(({ service }) => service === value)!;
      Object.assign(instance, change(instance));
      if (instance.state === 'crashed') site.recent.crash = true;
    },
  };
}

const deployed = ({ model, site, value }: Target): readonly Instance[] =>
  runningAt(model, site).filter(({ service, isExtra }) => service === value && isExtra !== true);

/** Enough for the other sites to treat it as an import. */
const burstSize = 300;

export const applications: Operations = {
  register: {
    weight: 3,
    needsNoDaemon: true,
    choices: ({ site }) => when(!site.isRegistryDown, values(servicesOf(site))),
    apply: ({ model, site, value }) => addInstance(model, site, value),
  },
  'register-loopback': {
    needsNoDaemon: true,
    // Only closed pools have calls, for which the provider would have to listen at that address.
    choices: ({ model, site }) =>
      when(!model.isClosed && !site.isRegistryDown, values(servicesOf(site))),
    apply: ({ model, site, value }) => addInstance(model, site, value, {}, loopback),
  },
  burst: {
    weight: 0.3,
    needsNoDaemon: true,
    choices: ({ model, site }) =>
      when(!site.isRegistryDown && model.instances.length < burstSize, values(servicesOf(site))),

    apply({ model, site, value }) {
      for (let count = 0; count < burstSize; count += 1)
        addInstance(model, site, value, { isExtra: true });
    },
  },
  // A rolling deployment: each instance is replaced by one at another address.
  deploy: {
    weight: 2,
    needsNoDaemon: true,
    choices: ({ site }) => when(!site.isRegistryDown, values(servicesOf(site))),
    rounds: (target) => deployed(target).length,
    apply(target) {
      const [oldest] = deployed(target);
      addInstance(target.model, target.site, target.value);
      oldest!.state = 'deregistered';
    },
  },
  deregister: onInstance(() => ({ state: 'deregistered' })),
  crash: onInstance(() => ({ state: 'crashed' })),
  'change-status': onInstance(({ status }) => ({
    status: status === 'UP' ? 'DOWN' : 'UP',
    wasDown: true,
  })),
};
