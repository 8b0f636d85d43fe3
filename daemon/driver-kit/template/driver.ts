// Describes the driver, and assembles it from a source that reads and a sink that writes. The kit decides when to read,
// proves removals, and never lets the sink touch what an application has registered.

import { assembleDriver, createHttpClient, defineDriver } from '@servicecenter-syncer/driver-kit';
import { createSink } from './sink.ts';
import { createSource } from './source.ts';

const kind = 'my-registry';

export const driver = defineDriver({
  api: 1,
  kind,
  version: '0.1.0',
  title: { en: 'My registry', 'zh-CN': '我的注册中心' },
  options: {
    address: {
      type: 'text',
      required: true,
      about: {
        en: 'Address of the registry: http://host:port',
        'zh-CN': '注册中心地址：http://host:port',
      },
    },
    everyMs: {
      type: 'number',
      default: 500,
      minimum: 20,
      about: {
        en: 'Shortest time between two polls, milliseconds',
        'zh-CN': '两次读取的最短间隔（毫秒）',
      },
    },
    ownersWaitMs: {
      type: 'number',
      default: 120_000,
      minimum: 0,
      about: {
        en: 'How long applications have to register again after the registry was empty, milliseconds',
        'zh-CN': '注册中心清空后，等待应用重新注册的时间（毫秒）',
      },
    },
  },
  create(options, environment) {
    const registry = { ...environment.registry, addresses: [String(options.address)] };
    const pollMinMs = Number(options.everyMs);
    const settings = { kind, pollMinMs, ownersWaitMs: Number(options.ownersWaitMs) };
    return assembleDriver(environment, settings, ({ informer }) => {
      // Uses registry.tls, and fails over if it is given several addresses.
      const http = createHttpClient({ settings: registry, events: informer });
      return { source: createSource(http), sink: createSink(http), close: () => http.close() };
    });
  },
});
