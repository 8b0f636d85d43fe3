// The driver for Alibaba Nacos.

import { assembleDriver } from '../../assemble.ts';
import { createLosses } from '../../codec/losses.ts';
import {
  defineDriver,
  type BuiltInDriver,
  type BuiltInEnvironment,
  type OptionValues,
} from '../../plugin/definition.ts';
import { encodeInstance, idOf, normaliseInstance, refOf, stampIn } from './codec.ts';
import { consumerViewAt, scopeAt } from './consumer-view.ts';
import { Converter } from './conversion.ts';
import type { Listing } from './entries.ts';
import * as fieldRows from './field-table.ts';
import { Observations } from './observations.ts';
import { nacos, nacosSettings, type NacosSettings } from './options.ts';
import { otherContent } from './other-content.ts';
import { persistenceWarnings } from './persistence.ts';
import { createRegistrar } from './registrar.ts';
import { connect } from './servers.ts';
import { carriedContent } from './service-content.ts';
import { identityFor, idsWith } from './service-id.ts';
import { ServiceLists } from './service-lists.ts';
import { createSink, type Found } from './sink.ts';
import { NacosSource } from './source.ts';
import { withoutToolCopies } from './tool-copies.ts';
import { UncopiedSettings } from './uncopied-settings.ts';
import { locationKey } from './wire.ts';
import { WriteHistory } from './write-history.ts';

export const driver = defineDriver({
  ...nacos,
  api: 1,
  version: '1.0.0',
  // A server needs about a second for this many.
  renewBatchSize: 200,
  create: (options: OptionValues, environment: BuiltInEnvironment) =>
    createDriver(options, environment, connect),
});

const losses = ({ projects, group }: NacosSettings) =>
  createLosses(fieldRows, {
    normalise: normaliseInstance,
    carried: (copy, service, content) =>
      carriedContent(encodeInstance(copy, identityFor(service, projects, group), content)),
  });

/** Tests that count calls pass simulated servers. */
export function createDriver(
  options: OptionValues,
  environment: BuiltInEnvironment,
  connectTo: typeof connect,
): BuiltInDriver {
  const settings = nacosSettings({ ...options, ...environment.registry });
  const { clock, background } = environment;
  const ids = idsWith(settings.group);
  const placeOf = (service: Parameters<typeof identityFor>[0]): string =>
    locationKey(identityFor(service, settings.projects, settings.group).location);

  return assembleDriver<Found, Listing>(
    environment,
    { ...settings, kind: nacos.kind, placeOf },
    (context) => {
      const { informer, writer, tools, consumerViewChanged, withdrawInterruptions } = context;
      const closing = new AbortController();
      const servers = connectTo(settings, environment, {
        answered: () => informer.answered(),
        interrupted(detail, isSilence = false) {
          source.stalls.interrupted(isSilence);
          informer.interrupted(detail);
          // The next poll may be seconds away.
          if (informer.answering) informer.hint();
        },
      });
      const { api, address, subscribe } = servers;
      const history = new WriteHistory(clock);
      const ownApi = withoutToolCopies(api, tools);
      const lists = new ServiceLists(ownApi, history, clock);
      const observations = new Observations({ api, clock, informer, consumerViewChanged });
      const { states, levels } = observations;
      // As a probe of one server, so that its failure causes no failover, and holds no removal back.
      const uncopied = new UncopiedSettings(
        (location) => api.settingsOf(location, { address: address(), use: 'probe' }),
        clock,
      );
      const source: NacosSource = new NacosSource({
        api,
        ids,
        informer,
        tools,
        settings,
        clock,
        observations,
        uncopied,
        history,
        lists,
        warnings: () =>
          observations.mixesTypes
            ? []
            : persistenceWarnings(
                settings,
                () => observations.nativeServices(),
                converter.unconverted,
              ),
        address,
        subscribe,
        withdrawInterruptions,
        onStray: (copy) => writer.foundElsewhere(refOf(copy), { instance: copy, siblings: [] }),
        // The next renewal tries again.
        onFreed: (copy) =>
          void registrar.tryUnpark(copy, idOf(copy), closing.signal).catch(() => undefined),
      });
      const registrar = createRegistrar({
        api: ownApi,
        history,
        lists,
        background,
        clock,
        hasNativeAt: (target) => source.hasNativeAt(target),
        onDeregistered(copy) {
          const stamp = stampIn(copy);
          if (stamp !== undefined) writer.moved(refOf(copy), stamp);
        },
        onRemovalReplicated: (copy) => source.verifyRemoval(copy),
      });
      const converter: Converter = new Converter({ api, registrar, background, clock });
      const observed = () => ({ settings, states, levels, mixesTypes: observations.mixesTypes });
      return {
        source,
        sink: createSink({
          api,
          ids,
          registrar,
          history,
          lists,
          settings,
          states,
          converter,
          context,
        }),
        traits: { longestLeaseSeconds: settings.longestSilenceSeconds },
        normalise: normaliseInstance,
        losses: losses(settings),
        consumerView: (copy, service) => consumerViewAt(copy, service, settings, observed()),
        servers: servers.monitored,
        scopeOf: (service) => scopeAt(service, settings),
        blindSpots: () => ({ unexported: levels.unexported() }),
        async consumersOf({ serviceId }, signal) {
          const location = ids.parseServiceId(serviceId)?.location;
          const read = location && (await api.subscribers(location, signal));
          return read?.ok === true ? read.value : undefined;
        },
        otherContent(signal) {
          const copies = [...informer.cache.entries()].flatMap(({ origin, data }) =>
            origin === undefined ? [] : data,
          );
          return otherContent({ api, settings, tools, copies, signal });
        },
        close() {
          closing.abort(new Error('the driver stops'));
          return servers.close();
        },
      };
    },
  );
}
