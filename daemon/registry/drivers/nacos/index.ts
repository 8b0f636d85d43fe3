// The driver for Alibaba Nacos: its description, and the connection of its parts.

import { createKeyedLock } from '../../../support/keyed-lock.ts';
import { createLosses } from '../../codec/losses.ts';
import { createServiceCatalogue } from '../../writer/service-catalog.ts';
import {
  defineDriver,
  type BuiltInDriver,
  type OptionValues,
  type BuiltInEnvironment,
} from '../../plugin/definition.ts';
import { createRegistrar } from './registrar.ts';
import { createApi } from './api.ts';
import { encodeInstance, normaliseInstance } from './codec.ts';
import * as fieldRows from './field-table.ts';
import { createHttpClient } from './client.ts';
import { createInstanceWriter } from './sink.ts';
import { createLeftBehind, type LeftBehind } from './left-behind.ts';
import { contentKeys } from './metadata-keys.ts';
import { Mirror } from './mirror.ts';
import { nacos, nacosSettings } from './options.ts';
import { createSubscriptions } from './push/subscriptions.ts';
import { createReader, type Reader } from './source.ts';
import { createRecentWrites } from './recent-writes.ts';
import { identityFor } from './service-id.ts';
import { createServiceWriter } from './service-writer.ts';
import type { ServiceLocation } from './wire.ts';

export const driver = defineDriver({
  ...nacos,
  api: 1,
  version: '1.0.0',
  // A server needs about a second for this many.
  renewBatchSize: 200,
  create,
});

function create(options: OptionValues, environment: BuiltInEnvironment): BuiltInDriver {
  const settings = nacosSettings({ ...options, ...environment.registry });
  const { clock, logger } = environment;
  const http = createHttpClient(settings, {
    interrupted(detail) {
      logger.debug({ detail }, 'a connection to the registry was interrupted');
      reader.interrupted();
    },
    answered: () => reader.feed.answered(),
  });
  const api = createApi(http, settings);
  const mirror = new Mirror();
  const push = createSubscriptions({
    ...environment,
    settings,
    address: () => http.address,
    token: (address) => http.token(address),
    events: {
      changed: (location) => reader.changed(location),
      covering: () => reader.feed.loop.wake(),
      lost: () => reader.feed.loop.wake(),
    },
  });
  const reader: Reader = createReader({
    ...environment,
    api,
    mirror,
    push,
    settings,
    address: () => http.address.shown,
    others: () => settings.addresses.filter((address) => address !== http.address),
    stray: (copy) => leftBehind.found(copy),
  });
  const { feed } = reader;
  const { loop } = feed;
  const catalogue = createServiceCatalogue(mirror);
  const lock = createKeyedLock();
  const recent = createRecentWrites(clock);
  const readAgain = ({ project, group, name }: ServiceLocation): void =>
    reader.changed({ project, group, name });
  const registrar = createRegistrar({
    ...environment,
    api,
    mirror,
    recent,
    lock,
    heard(copy) {
      if (mirror.doubt(copy)) readAgain(copy);
      if (settings.addresses.length > 1) leftBehind.removed(copy);
    },
  });
  const silenceMs = settings.longestSilenceSeconds * 1_000;
  const leftBehind: LeftBehind = createLeftBehind({ registrar, clock, silenceMs, readAgain });
  const { projects } = settings;

  return {
    longestLeaseSeconds: settings.longestSilenceSeconds,
    facts: () => ({
      kind: 'nacos',
      address: http.address.shown,
      version: reader.version,
      findings: {
        namespaces: String(projects.length),
        push: push.state,
        // How long copies stay without renewal.
        'copies-last': `${settings.longestSilenceSeconds} s`,
        'of-nacos-sync': String(mirror.others),
        'only-at-other-servers': String(reader.elsewhere),
        'hidden-by-operators': String(mirror.hidden),
      },
      roundMs: loop.roundMs,
      intervalMs: loop.intervalMs,
    }),
    start(observer, memory) {
      reader.start(observer, memory);
      push.start();
    },
    async stop() {
      const stopped = Promise.all([reader.stop(), push.stop()]);
      await http.close();
      await stopped;
    },
    wake: () => loop.wake(),
    stopWaiting: () => feed.stopWaiting(),
    witnesses: () => mirror.witnesses(),
    normalise: normaliseInstance,
    losses: createLosses(fieldRows, {
      normalise: normaliseInstance,
      carried: (copy, service, content) =>
        encodeInstance(copy, identityFor(service, projects), content).metadata[contentKeys.service],
    }),
    ...createServiceWriter({ registrar, mirror, catalogue, lock, projects }),
    ...createInstanceWriter({
      api,
      mirror,
      registrar,
      recent,
      catalogue,
      lock,
      isWhole: () => feed.whole,
    }),
  };
}
