// The driver for HashiCorp Consul: its description, and the connection of its parts.

import { createKeyedLock } from '../../../support/keyed-lock.ts';
import { createLeaseSweeper } from '../../writer/lease-sweeper.ts';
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
import { createServerCheck } from './server-check.ts';
import { normaliseInstance } from './codec.ts';
import * as fieldRows from './field-table.ts';
import { createHttpClient } from './client.ts';
import { createInstanceWriter, deletion } from './sink.ts';
import { Mirror } from './mirror.ts';
import { consul, consulSettings } from './options.ts';
import { createOwnNode } from './own-node.ts';
import { createOwnWrites } from './own-writes.ts';
import { createReader, type Reader } from './source.ts';
import { createServiceWriter } from './service-writer.ts';
import { createTransactions, writesPerTransaction } from './transactions.ts';

export const driver = defineDriver({
  ...consul,
  api: 1,
  version: '1.0.0',
  // These need four transactions of reads.
  renewBatchSize: 500,
  create,
});

/** A token may lack the right to see the datacenter. */
function identityOf(datacenter = 'not shown'): string | undefined {
  return datacenter === 'not shown' ? undefined : `datacenter ${datacenter}`;
}

function create(options: OptionValues, environment: BuiltInEnvironment): BuiltInDriver {
  const settings = consulSettings({ ...options, ...environment.registry });
  const { clock, logger } = environment;
  const http = createHttpClient(settings, () => clock.monotonicMs(), {
    interrupted(detail) {
      logger.debug({ detail }, 'a connection to the registry was interrupted');
      audit.expire();
      reader.interrupted();
    },
    answered: () => reader.feed.answered(),
  });
  const api = createApi(http, settings);
  const mirror = new Mirror();
  const audit = createServerCheck(api, settings, clock);
  const reader: Reader = createReader({
    ...environment,
    api,
    mirror,
    settings,
    address: () => http.address,
    audit: () => audit.run(),
    nodesDiffer: () => audit.nodesDiffer,
  });
  const { feed } = reader;
  const { loop } = feed;
  const node = createOwnNode(api, settings);
  const transactions = createTransactions(api, api.encode(node.operation));
  const sweeper = createLeaseSweeper({
    copies: () => mirror.copiesOn(node.name),
    ...environment,
    isAnswering: () => reader.answering,
    isKeeper: (signal) => node.isOwner(signal),
    async remove(entries, signal) {
      const removed = await Promise.all(
        entries.map((entry) => transactions.submit([api.encode(deletion(entry))], signal)),
      );
      return removed.filter((each) => each.ok && each.value.done).length;
    },
  });
  const catalogue = createServiceCatalogue(mirror);
  const lock = createKeyedLock();
  const instances = createInstanceWriter({
    api,
    mirror,
    catalogue,
    lock,
    transactions,
    node,
    sweeper,
    ownWrites: createOwnWrites(mirror),
    wrote: (name) => reader.wrote(name),
    isAnswering: () => reader.answering,
  });

  return {
    writesPerCall: writesPerTransaction,
    facts: () => ({
      kind: 'consul',
      address: http.address,
      identity: identityOf(audit.findings.datacenter),
      version: audit.version,
      findings: feed.whole
        ? {
            ...audit.findings,
            ...reader.findings,
            'of-nacos-sync': String(mirror.others),
            'names-alike': namesAlike(mirror.names()),
          }
        : {},
      roundMs: loop.roundMs,
      intervalMs: loop.intervalMs,
    }),
    start: (observer, memory) => reader.start(observer, memory),
    async stop() {
      const stopped = Promise.all([reader.stop(), sweeper.stop()]);
      transactions.stop();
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
    ...createServiceWriter({
      api,
      mirror,
      catalogue,
      lock,
      node,
      rewriteInstance: instances.rewriteInstance,
    }),
    ...instances,
  };
}
