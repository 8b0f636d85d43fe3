// What consumers cannot call is named at both ends, by real daemons. A daemon of an earlier version is in the same pool.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { exitCodes } from '../../../proto/errors.ts';
import { startApplications } from '../../support/application.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { startRegistry } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { startApiServer, startLimitMs } from './api-server.ts';
import { applyService, startSyncer } from './applications.ts';
import { clientsOf, clusterMissing, type ClusterClients } from './programs.ts';

/** Only reached if something never happens, even on a busy machine. */
const patience = { timeout: 60_000, interval: 500 };
const skipped = skipNote(clusterMissing('kubectl'));

describe.skipIf(skipped !== '')(`what consumers cannot call${skipped}`, () => {
  const undo: (() => unknown)[] = [];
  let clients: ClusterClients;
  let cluster: TestDaemon;
  let beijing: TestDaemon;

  beforeAll(async () => {
    const server = await startApiServer();
    undo.push(() => server.close());
    clients = await clientsOf(server);
    undo.push(() => clients.close());
    await clients.kubectl(['create', 'namespace', 'shop']);
    const spec = { type: 'ExternalName', externalName: 'legacy.example', selector: null };
    await applyService(clients, { name: 'legacy', namespace: 'shop', spec });

    const registry = await startRegistry('lab');
    undo.push(() => registry.close());
    const applications = startApplications(registry.url);
    undo.push(() => applications.stop());
    const endpoints = {
      orders: 'rest://192.0.2.1:8080',
      '3d-render': 'rest://192.0.2.2:8080',
      ledger: 'rest://[2001:db8::1]:8080',
    };
    for (const [serviceName, endpoint] of Object.entries(endpoints)) {
      await applications.instance(await applications.service({ serviceName }), {
        endpoints: [endpoint],
      });
    }

    cluster = await startSyncer(clients, 'cluster', { namespace: 'shop', namespaces: ['shop'] });
    undo.push(() => cluster.stop());
    const joining = { join: [cluster.gossip], env: { SYNCER_REACH_TRY: 'off' } };
    beijing = await startDaemon({ cluster: 'beijing', registries: [registry.url], ...joining });
    undo.push(() => beijing.stop());
  }, startLimitMs);
  afterAll(async () => {
    for (const end of undo.reverse()) await end();
  }, 120_000);

  const ask = async ({ dataDir }: TestDaemon, ...words: string[]) => {
    const { code, out } = await askSyncer(dataDir, words);
    return { code, out: out.replaceAll(/\s+/g, ' ') };
  };
  const says = (daemon: TestDaemon, words: string, code: number, text: string) =>
    expect
      .poll(() => ask(daemon, ...words.split(' ')), patience)
      .toEqual({ code, out: expect.stringContaining(text) });
  const hasCondition = (daemon: TestDaemon, code: string) =>
    expect.poll(
      async () => (await ask(daemon, 'status', '--json')).out.includes(`"${code}"`),
      patience,
    );

  it('names a copy of the other address family, here and at its origin', async () => {
    await says(cluster, 'why ledger', exitCodes.failure, 'cannot be called here');
    await says(cluster, 'diff beijing', exitCodes.failure, 'unusable');
    await hasCondition(cluster, 'impaired-copies').toBe(true);
    await hasCondition(beijing, 'impaired-there').toBe(true);
  });

  it('gives the name of the Service, and says that the address was not tried', async () => {
    await says(cluster, 'why 3d-render', exitCodes.ok, 'must ask for s-3d-render');
    await says(cluster, 'why s-3d-render', exitCodes.ok, '192.0.2.2');
    expect(await clients.kubectl(['get', 'service', 's-3d-render', '-n', 'shop'])).toContain(
      'ClusterIP',
    );
    await says(cluster, 'why orders', exitCodes.ok, 'here and UP');
    await says(cluster, 'why orders', exitCodes.ok, 'has not tried rest://192.0.2.1:8080');
  });

  it('names an ExternalName at both ends, until it is deleted', async () => {
    await says(cluster, 'why legacy', exitCodes.notFound, 'ExternalName');
    await says(beijing, 'why legacy', exitCodes.notFound, 'cluster has shop/legacy');
    await says(beijing, 'diff cluster', exitCodes.failure, 'ExternalName');
    await hasCondition(cluster, 'unexported-services').toBe(true);
    await hasCondition(beijing, 'unexported-there').toBe(true);

    await clients.kubectl(['delete', 'service', 'legacy', '-n', 'shop']);
    await says(beijing, 'diff cluster', exitCodes.ok, 'equal');
    await hasCondition(cluster, 'unexported-services').toBe(false);
  });
});
