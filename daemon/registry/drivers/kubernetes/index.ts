// The driver for Kubernetes.

import type { Instance, ServiceKey } from '../../../model/service.ts';
import { assembleDriver } from '../../assemble.ts';
import {
  defineDriver,
  type BuiltInDriver,
  type BuiltInEnvironment,
  type OptionValues,
} from '../../plugin/definition.ts';
import { AddressRange } from './services/address-range.ts';
import { createClient } from './client.ts';
import { ClusterFamilies } from './shape/cluster-families.ts';
import { ClusterWatches } from './cluster-watches.ts';
import { copyRefOf } from './codec.ts';
import { createCopyViews } from './copy-views.ts';
import { createHostAddresses } from './host-address.ts';
import { followHosts } from './host-follower.ts';
import { createLogins } from './login.ts';
import { ManagedServices } from './services/managed-services.ts';
import { kubernetes, type KubernetesOptions } from './options.ts';
import { otherContent } from './other-content.ts';
import { createOwnerLease } from './owner-lease.ts';
import { Placement, preferredPlace } from './services/placement.ts';
import { Relocation } from './services/relocation.ts';
import { settingsFrom } from './settings.ts';
import { createSink, type Registration } from './sink.ts';
import { KubernetesSource } from './source.ts';
import { createWarnings } from './services/warnings.ts';
import { objectKey, type SliceObject } from './wire.ts';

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
      en: 'the syncer lacks a permission: docs/kubernetes/registry.yaml grants those that it needs',
      'zh-CN': '同步器缺少权限：docs/kubernetes/registry.yaml 授予其所需的权限',
    },
  },
  create,
});

function create(options: OptionValues, environment: BuiltInEnvironment): BuiltInDriver {
  const { clock, logger } = environment;
  const nowMs = (): number => clock.monotonicMs();
  const settings = settingsFrom(options as KubernetesOptions, environment.registry);
  const { everyMs, ownersWaitMs, requestTimeoutMs } = settings.options;
  const client = createClient(
    settings.context,
    createLogins(settings.context, () => clock.nowMs()),
    requestTimeoutMs,
  );
  const watches = new ClusterWatches(client, settings, environment);
  const placement = new Placement(watches.view, settings);
  const range = new AddressRange(client, watches, settings, nowMs);
  const assembly = {
    kind: kubernetes.kind,
    pollMinMs: everyMs,
    ownersWaitMs,
    areAliases: true,
    placeOf: (key: ServiceKey) =>
      objectKey(watches.view.placeOf(key) ?? preferredPlace(key, settings)),
  };

  return assembleDriver<Registration, Instance>(
    environment,
    assembly,
    ({ informer, writer, tools, consumerViewChanged }) => {
      const rewrite = async (slice: SliceObject): Promise<void> => {
        const ref = settings.isOwn(slice) ? copyRefOf(slice) : undefined;
        if (ref !== undefined) await writer.rewrite(ref);
      };
      const families = new ClusterFamilies(client, settings.marks, nowMs);
      const shared = { client, watches, settings, families };
      const managed: ManagedServices = new ManagedServices({
        ...shared,
        environment,
        placement,
        range,
        rewrite,
        settle: (place, signal) => relocation.settle(place, signal),
      });
      const writing = { ...shared, managed, placement, hosts: createHostAddresses(nowMs) };
      const stopFollowing = followHosts({ ...writing, view: watches.view, clock, rewrite });
      const relocation = new Relocation({ ...writing, moved: consumerViewChanged });
      const warnings = createWarnings({ watches, settings, range, managed });
      const source = new KubernetesSource({ ...shared, environment, informer, tools, warnings });
      return {
        source,
        servers: client.servers.monitoredBy(source.checkHealth),
        sink: createSink({
          ...writing,
          informer,
          relocation,
          ownerLease: createOwnerLease(client, settings, clock, logger),
        }),
        consumerView: createCopyViews({
          ...shared,
          view: watches.view,
          source,
          placeOf: (key) => placement.placeOf(key),
          changed: consumerViewChanged,
        }),
        blindSpots: () => source.blindSpots,
        otherContent: (signal) => otherContent(shared, signal),
        close() {
          managed.stop();
          stopFollowing();
          return client.close();
        },
      };
    },
  );
}
