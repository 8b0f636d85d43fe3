// The driver for Kubernetes: its description, and the connection of its parts.

import { defineDriver } from '../../../driver-kit/index.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import { createLeaseSweeper, type Leased } from '../../writer/lease-sweeper.ts';
import { createServiceCatalogue } from '../../writer/service-catalog.ts';
import { detailOf } from '../../http/write-failure.ts';
import type { OptionValues, PluginDriver, BuiltInEnvironment } from '../../plugin/definition.ts';
import { leaseSecondsOf } from '../../../model/service.ts';
import { createClient } from './client.ts';
import { decodeSlice } from './codec.ts';
import { createHostAddresses } from './host-address.ts';
import { createInstanceWriter } from './sink.ts';
import { createLogins } from './login.ts';
import type { SliceObject } from './wire.ts';
import { kubernetes } from './options.ts';
import { createReader, type Reader } from './source.ts';
import { createServiceWriter } from './service-writer.ts';
import { settingsFrom, type KubernetesOptions } from './settings.ts';
import { createOwnerLease } from './owner-lease.ts';
import { createManagedServices } from './managed-services.ts';

/** A ship's wheel, as in the logo of Kubernetes. */
const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 48 48"><path fill="#326ce5" d="M24 3l17 8 4 18-12 15H15L3 29l4-18z"/><circle cx="24" cy="25" r="9" fill="none" stroke="#fff" stroke-width="3"/><path stroke="#fff" stroke-width="3" stroke-linecap="round" d="M24 10v30M11 17.5l26 15M11 32.500l26-15"/></svg>`;

export const driver = defineDriver({
  ...kubernetes,
  api: 1,
  version: '1.0.0',
  icon,
  errors: {
    login: {
      en: 'the API server does not know the syncer: look at the token or certificate of its kubeconfig or service account',
      'zh-CN': 'API Server 不认识同步器：请检查其 kubeconfig 或服务账号的令牌或证书',
    },
    rights: {
      en: 'the syncer lacks a right: docs/kubernetes/registry.yaml grants those that it needs',
      'zh-CN': '同步器缺少权限：docs/kubernetes/registry.yaml 授予其所需的权限',
    },
  },
  create,
});

/** A copy, with its slice. */
interface LeasedSlice extends Leased {
  readonly slice: SliceObject;
}

function create(options: OptionValues, environment: BuiltInEnvironment): PluginDriver {
  const { clock, logger } = environment;
  const settings = settingsFrom(options as KubernetesOptions, environment.registry);
  const logins = createLogins(settings.context, () => clock.monotonicMs());
  const client = createClient(settings.context, logins, settings.options.requestTimeoutMs);
  const managed = createManagedServices(
    client,
    () => reader,
    settings,
    environment,
    (copy) => instances.restand(copy),
  );
  const reader: Reader = createReader(client, settings, environment, (place) =>
    managed.touched(place),
  );
  const ownerLease = createOwnerLease(client, settings, clock, (outcome) => {
    if (!outcome.ok) logger.warn({}, detailOf(outcome.error, 'the sign of life'));
  });
  const sweeper = createLeaseSweeper<LeasedSlice>({
    *copies() {
      for (const [, { slices }] of reader.view.groups()) {
        for (const slice of slices.values()) {
          const told = decodeSlice(slice);
          if (told?.origin === undefined || !settings.isOwn(slice)) continue;
          const { serviceId, instanceId } = told.instance;
          yield { serviceId, instanceId, leaseMs: leaseSecondsOf(told.instance) * 1_000, slice };
        }
      }
    },
    ...environment,
    isAnswering: () => reader.isAnswering,
    isKeeper: (signal) => ownerLease.isOwner(signal),
    async remove(copies, signal) {
      const gone = await Promise.all(copies.map(({ slice }) => instances.expire(slice, signal)));
      return gone.filter(Boolean).length;
    },
  });
  const catalogue = createServiceCatalogue(reader.view);
  const lock = createKeyedLock();
  const instances = createInstanceWriter({
    ...environment,
    client,
    reader,
    settings,
    managed,
    hosts: createHostAddresses(() => clock.monotonicMs()),
    catalogue,
    lock,
    sweeper,
    ownerLease,
  });
  const { expire: _, restand: __, ...calls } = instances;

  return {
    facts: () => ({
      kind: 'kubernetes',
      address: settings.context.server,
      identity: settings.context.server,
      version: reader.version,
      findings: {
        login: settings.context.source,
        'copies-in': settings.namespaceOf('{app}'),
        'not-reachable-from-outside': reader.unreachable.join(' ') || 'none',
      },
      roundMs: reader.loop.roundMs,
      intervalMs: reader.loop.intervalMs,
    }),
    start: (observer, memory) => reader.start(observer, memory),
    async stop() {
      managed.stop();
      const stopped = Promise.all([reader.stop(), sweeper.stop()]);
      await client.close();
      await stopped;
    },
    wake: () => reader.loop.wake(),
    stopWaiting: () => reader.stopWaiting(),
    witnesses: () => reader.witnesses(),
    ...createServiceWriter({
      client,
      reader,
      settings,
      catalogue,
      lock,
      managed,
      rewriteInstance: calls.rewriteInstance,
    }),
    ...calls,
  };
}
