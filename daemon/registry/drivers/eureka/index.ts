// The driver for Netflix Eureka: its description, and the connection of its parts.

import { createKeyedLock } from '../../../support/keyed-lock.ts';
import { createLosses } from '../../codec/losses.ts';
import { namesAlike } from '../../codec/name-collisions.ts';
import { createServiceCatalogue } from '../../writer/service-catalog.ts';
import { contentTextOf } from '../../codec/service-content.ts';
import {
  defineDriver,
  type BuiltInDriver,
  type OptionValues,
  type BuiltInEnvironment,
} from '../../plugin/definition.ts';
import { createApi } from './api.ts';
import { normaliseInstance } from './codec.ts';
import * as fieldRows from './field-table.ts';
import { createHttpClient } from './client.ts';
import { createInstanceWriter, renewAll } from './sink.ts';
import { createLeasePacer } from './lease-pacer.ts';
import { LeftBehind } from './left-behind.ts';
import { Mirror } from './mirror.ts';
import { eureka, eurekaSettings } from './options.ts';
import { createReader, type Reader } from './source.ts';
import { createServiceWriter } from './service-writer.ts';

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
  const { clock, logger } = environment;
  const http = createHttpClient(settings, {
    interrupted(detail) {
      logger.debug({ detail }, 'a connection to the registry was interrupted');
      reader.interrupted();
    },
    answered: () => reader.feed.answered(),
  });
  const api = createApi(http, settings.preferIpAddress);
  const mirror = new Mirror();
  const others = () => settings.addresses.filter((address) => address !== http.address);
  const reader: Reader = createReader({
    ...environment,
    api,
    mirror,
    settings,
    address: () => http.address.shown,
    others,
  });
  const { feed, watch } = reader;
  const { loop } = feed;
  const stopping = new AbortController();
  const pacer = createLeasePacer({
    get everyMs() {
      return Math.min(settings.renewEveryMs, watch.renewalMs);
    },
    ...environment,
    registeredMs: (ref) => mirror.registeredMs(ref),
    async renew(refs) {
      const renewed = await renewAll(api, refs, stopping.signal);
      return renewed.ok ? renewed.value : [];
    },
    // The reader finds out that the copy is gone, and the caller registers it again.
    lost: () => loop.wake(),
  });
  const catalogue = createServiceCatalogue(mirror);
  const lock = createKeyedLock();
  const leftBehind = new LeftBehind({ ...environment, api, others, lock });

  return {
    facts: () => ({
      kind: 'eureka',
      address: http.address.shown,
      version: 'unknown',
      findings: feed.whole
        ? {
            ...watch.findings,
            'of-nacos-sync': String(mirror.others),
            'names-alike': namesAlike(mirror.names()),
          }
        : {},
      roundMs: loop.roundMs,
      intervalMs: loop.intervalMs,
    }),
    start(observer, memory) {
      reader.start(observer, memory);
      leftBehind.start();
    },
    async stop() {
      stopping.abort(new Error('the driver stops'));
      pacer.stop();
      leftBehind.stop();
      const stopped = reader.stop();
      await http.close();
      await stopped;
    },
    wake: () => loop.wake(),
    stopWaiting: () => feed.stopWaiting(),
    witnesses: () => mirror.witnesses(),
    normalise: normaliseInstance,
    losses: createLosses(fieldRows, {
      normalise: normaliseInstance,
      carried: (_copy, _service, content) => contentTextOf(content),
    }),
    ...createServiceWriter({ api, mirror, catalogue, lock }),
    ...createInstanceWriter({
      api,
      mirror,
      catalogue,
      lock,
      pacer,
      leftBehind,
      nowMs: () => clock.nowMs(),
      isWhole: () => feed.whole,
      wrote: (app, id, lastDirty) => watch.wrote(app, id, lastDirty),
    }),
  };
}
