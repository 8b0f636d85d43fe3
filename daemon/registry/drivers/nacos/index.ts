// The driver for Alibaba Nacos.

import { assembleDriver } from '../../assemble.ts';
import { createLosses } from '../../codec/losses.ts';
import {
  defineDriver,
  type BuiltInDriver,
  type BuiltInEnvironment,
  type OptionValues,
} from '../../plugin/definition.ts';
import { createApi } from './api.ts';
import { createNacosClient } from './client.ts';
import { encodeInstance, normaliseInstance, refOf, stampIn } from './codec.ts';
import type { Listing } from './entries.ts';
import * as fieldRows from './field-table.ts';
import { contentKeys } from './metadata-keys.ts';
import { nacos, nacosSettings } from './options.ts';
import { createSubscriptions } from './push/subscriptions.ts';
import { createRegistrar } from './registrar.ts';
import { identityFor, parseServiceId } from './service-id.ts';
import { createSink, type Found } from './sink.ts';
import { NacosSource } from './source.ts';
import { WriteHistory } from './write-history.ts';

export const driver = defineDriver({
  ...nacos,
  api: 1,
  version: '1.0.0',
  // A server needs about a second for this many.
  renewBatchSize: 200,
  create,
});

const losses = (projects: readonly string[]) =>
  createLosses(fieldRows, {
    normalise: normaliseInstance,
    carried: (copy, service, content) =>
      encodeInstance(copy, identityFor(service, projects), content).metadata[contentKeys.service],
  });

function create(options: OptionValues, environment: BuiltInEnvironment): BuiltInDriver {
  const settings = nacosSettings({ ...options, ...environment.registry });
  const { clock, random, logger, background } = environment;
  const { pollMinMs, ownersWaitMs } = settings;

  return assembleDriver<Found, Listing>(
    environment,
    { kind: nacos.kind, pollMinMs, ownersWaitMs },
    (context) => {
      const { informer, writer } = context;
      const client = createNacosClient(settings, {
        answered: () => informer.answered(),
        interrupted(detail) {
          informer.interrupted(detail);
          // The next poll may be seconds away.
          if (informer.answering) informer.hint();
        },
      });
      const api = createApi(client, settings);
      const history = new WriteHistory(clock);
      const source = new NacosSource({
        api,
        informer,
        settings,
        clock,
        address: () => client.address,
        subscribe: (events) =>
          createSubscriptions({
            settings,
            clock,
            random,
            logger,
            events,
            address: () => client.address,
            token: (address) => client.token(address),
          }),
        onStray: (copy) => writer.foundElsewhere(refOf(copy), { instance: copy, siblings: [] }),
      });
      const registrar = createRegistrar({
        api,
        history,
        background,
        clock,
        hasNativeAt: (target) => source.hasNativeAt(target),
        onDeregistered(copy) {
          const stamp = stampIn(copy);
          if (stamp !== undefined) writer.moved(refOf(copy), stamp);
        },
        onRemovalReplicated: (copy) => source.verifyRemoval(copy),
      });
      return {
        source,
        sink: createSink({ api, registrar, history, settings, context }),
        traits: { longestLeaseSeconds: settings.longestSilenceSeconds },
        normalise: normaliseInstance,
        losses: losses(settings.projects),
        async consumersOf({ serviceId }, signal) {
          const location = parseServiceId(serviceId)?.location;
          const read = location && (await api.subscribers(location, signal));
          return read?.ok === true ? read.value : undefined;
        },
        close: () => client.close(),
      };
    },
  );
}
