// The driver for HashiCorp Consul.

import { assembleDriver } from '../../assemble.ts';
import { createLosses } from '../../codec/losses.ts';
import { contentTextOf } from '../../codec/service-content.ts';
import {
  defineDriver,
  type BuiltInDriver,
  type BuiltInEnvironment,
  type OptionValues,
} from '../../plugin/definition.ts';
import { createApi } from './api.ts';
import { createClient } from './client.ts';
import { normaliseInstance, type EntryData } from './codec.ts';
import { consumerView } from './consumer-view.ts';
import { DroppedAddresses } from './dropped-addresses.ts';
import * as fieldRows from './field-table.ts';
import { consul, consulSettings } from './options.ts';
import { otherContent } from './other-content.ts';
import { createOwnNode } from './own-node.ts';
import { createServerCheck } from './server-check.ts';
import { createSink, type ExistingEntry } from './sink.ts';
import { ConsulSource } from './source.ts';
import { createTransactions, writesPerTransaction } from './transactions.ts';

export const driver = defineDriver({
  ...consul,
  api: 1,
  version: '1.0.0',
  // These need four transactions of reads.
  renewBatchSize: 500,
  create,
});

function create(options: OptionValues, environment: BuiltInEnvironment): BuiltInDriver {
  const settings = consulSettings({ ...options, ...environment.registry });
  const { clock, random, logger } = environment;
  const { fullReadMs } = settings;
  const assembly = { ...settings, kind: consul.kind };

  return assembleDriver<ExistingEntry, EntryData>(environment, assembly, (context) => {
    const { informer, tools, consumerViewChanged } = context;
    const dropped = new DroppedAddresses(consumerViewChanged);
    const client = createClient(settings, () => clock.monotonicMs(), {
      interrupted(detail) {
        logger.debug({ detail }, 'a connection to the registry was interrupted');
        source.interrupted();
      },
      answered: () => informer.answered(),
    });
    const api = createApi(client, settings);
    const serverCheck = createServerCheck(api, settings, clock);
    const node = createOwnNode(api, settings);
    const transactions = createTransactions(api, api.encode(node.operation), (index) =>
      source.wrote(index),
    );
    const source: ConsulSource = new ConsulSource({
      api,
      client,
      serverCheck,
      transactions,
      informer,
      tools,
      dropped,
      fullReadMs,
      isCapped: environment.registry.maxReadShare !== undefined,
      clock,
      random,
      logger,
    });
    return {
      source,
      servers: client.servers.monitoredBy(async (address) => {
        const index = await api.catalogIndex(address);
        if (!index.ok) return index;
        // The indexes of two registries say nothing about each other.
        return {
          ok: true,
          value: serverCheck.serversDiffer === undefined ? { revision: index.value } : {},
        };
      }),
      sink: createSink({ api, transactions, node, informer, tools }),
      traits: { writesPerCall: writesPerTransaction, ignoresCase: true },
      normalise: normaliseInstance,
      losses: createLosses(fieldRows, {
        normalise: normaliseInstance,
        carried: (_copy, _service, content) => contentTextOf(content),
      }),
      consumerView: (copy, service) => consumerView(copy, service, dropped.has(service.name)),
      otherContent: (signal) =>
        otherContent({
          apiIn: (namespace) =>
            createApi(client, namespace === undefined ? settings : { ...settings, namespace }),
          settings,
          tools,
          signal,
        }),
      async close() {
        const mayBeEmpty =
          informer.current &&
          ![...informer.cache.entries()].some(
            ({ listed, data }) => listed && data.node === node.name,
          );
        transactions.stop();
        if (mayBeEmpty) await node.removeIfEmpty();
        await client.close();
      },
    };
  });
}
