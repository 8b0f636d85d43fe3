// The driver for ZooKeeper.

import { assembleDriver } from '../../assemble.ts';
import {
  defineDriver,
  type BuiltInDriver,
  type BuiltInEnvironment,
  type OptionValues,
} from '../../plugin/definition.ts';
import type { Instance } from '../../../model/service.ts';
import { readConsumers } from './consumers.ts';
import { createContext } from './context.ts';
import { zookeeper, zookeeperSettings } from './options.ts';
import { otherContent } from './other-content.ts';
import { createReconciler } from './reconciler.ts';
import { consumerNameOf } from './service-id.ts';
import { Session } from './session.ts';
import { createSink } from './sink.ts';
import { ZooKeeperSource } from './source.ts';
import { ApplicationIndex } from './application-index.ts';
import { copiesPerCall } from './transactions.ts';

export const driver = defineDriver({
  api: 1,
  version: '1.0.0',
  ...zookeeper,
  errors: {
    rights: {
      en: 'ZooKeeper refuses it: set registry.credentials to the user that applications there log in as, and registry.options.authScheme to sasl if they use SASL',
      'zh-CN':
        'ZooKeeper 拒绝访问：请将 registry.credentials 设为该处应用登录所用的用户；若应用使用 SASL，还需将 registry.options.authScheme 设为 sasl',
    },
  },
  renewBatchSize: 1_000,
  create,
});

function create(options: OptionValues, environment: BuiltInEnvironment): BuiltInDriver {
  const settings = zookeeperSettings({ ...options, ...environment.registry });
  const { clock, logger, background } = environment;
  const { ownersWaitMs } = settings;

  return assembleDriver<Instance, Instance>(
    environment,
    { ...settings, kind: zookeeper.kind, placeOf: consumerNameOf },
    ({ informer, tools, consumerViewChanged }) => {
      const session: Session = new Session(settings, {
        onEvent: (event) => context.tree.onEvent(event),
        onConnected: () => context.tree.reconnected(),
        onDisconnected: (error) => source.disconnected(error),
      });
      const context = createContext({
        client: session,
        tools,
        roots: settings.roots,
        layouts: settings.layouts,
        user: settings.credentials?.name,
        permissionsHelp: environment.errorText('rights'),
        nowMs: () => clock.nowMs(),
        onDirty() {
          informer.notified();
          informer.hint();
        },
      });
      const reconciler = createReconciler(context, { background, clock, logger });
      const applicationIndex = new ApplicationIndex(context, consumerViewChanged);
      const source = new ZooKeeperSource(context, {
        session,
        informer,
        tools,
        reconciler,
        applicationIndex,
        ownersWaitMs,
        clock,
        logger,
      });
      return {
        source,
        servers: session.servers.monitoredBy(session.checkHealth),
        sink: createSink(context),
        // With a login, each write first waits for the ACL of its folder, and is then sent alone.
        traits: { writesPerCall: settings.credentials === undefined ? copiesPerCall : 1 },
        consumerView: (copy, service) => applicationIndex.consumerView(copy, service),
        blindSpots: () => ({
          unreadable: source.deniedSample(),
          unexported: applicationIndex.unexported,
        }),
        async consumersOf(ref, signal) {
          const service = informer.cacheOf(ref).service(ref.serviceId);
          return service && readConsumers(context, service, signal);
        },
        otherContent: (signal) => otherContent(settings, tools, signal),
        close: () => session.close(),
      };
    },
  );
}
