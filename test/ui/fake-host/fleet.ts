// Makes the site of a scenario the manager of its other sites. Each answers with the real handlers, over a copy of the scenario.

import { mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import type { Fleet } from '../../../daemon/api/control/fleet/fleet.ts';
import { startControlServer } from '../../../daemon/api/control/server.ts';
import { condition } from '../../../daemon/monitor/health/condition.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../../proto/control/client.ts';
import {
  ControlServiceService,
  type ManagedSite,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { asAway, siteReport } from '../../../proto/status/site-report.ts';
import { peerOf, stateOf } from '../../../proto/status/state.fixture.ts';
import { backendOf, type BackendOptions } from './backend.ts';
import { version } from './peers.ts';
import { ownSiteName, type Site } from './sites.ts';
import { situationOf, type Situation } from './situation.ts';

const maxManaged = 100;
const holding = ['chengdu', 'frankfurt', 'shanghai'];

/** `stack` stops the sites that were asked. */
export function fleetOf(
  situation: Situation,
  options: BackendOptions,
  stack: AsyncDisposableStack,
): Fleet {
  const managed = situation.sites
    .filter(({ name }) => !name.startsWith('partner'))
    .slice(0, maxManaged)
    .map((site, index) => managedOf(site, `http://10.${index + 1}.0.5:30100`, situation));
  const clients = new Map<string, Promise<ControlClient>>();
  const start = async (): Promise<ControlClient> => {
    const folder = await mkdtemp(join(options.folder, 'site-'));
    const backend = backendOf(situationOf(situation.scenario, undefined), { ...options, folder });
    const server = await startControlServer(controlAddress(folder), backend);
    stack.defer(() => server.stop());
    return stack.adopt(await connectControl(server.address, { version }), (client) =>
      client.close(),
    );
  };
  const fleet: { [Part in keyof Fleet]?: Partial<Fleet[Part]> } = {
    managers: { list: () => [] },
    unheard: { list: () => [] },
    sites: { list: () => managed, onChange: () => () => undefined },
    forwarder: {
      async *send(method, { site, request }, _person, signal) {
        const client = clients.get(site) ?? start();
        clients.set(site, client);
        yield* (await client).proxy(
          ControlServiceService[method].path,
          Buffer.from(request),
          signal,
        );
      },
    },
  };
  return fleet as Fleet;
}

function managedOf(
  site: Site,
  registryAddress: string,
  { sites, startMs }: Situation,
): ManagedSite {
  const { name, registryKind, replicas, relay } = site;
  const sinceMs = startMs - 780_000;
  const peers = [
    peerOf(ownSiteName, { relay }),
    ...sites
      .filter((other) => other !== site)
      .map((other) =>
        peerOf(other.name, {
          link: other.link,
          sinceMs: startMs - other.forSeconds * 1_000,
          relay: other.relay === name ? undefined : other.relay,
          held: holding.includes(name) ? other.held : 0,
        }),
      ),
  ];
  const conditions = peers
    .filter(({ held }) => held > 0)
    .map(({ cluster: subject, held: count }) =>
      condition('held-removals', { subject, sinceMs, values: { count, clusters: subject } }),
    );
  if (name === 'xian') {
    const values = { address: registryAddress, detail: 'connection refused' };
    conditions.push(
      condition('registry-unreachable', { subject: registryAddress, sinceMs, values }),
    );
  }
  const report = {
    ...siteReport(
      stateOf({ peers, conditions: conditions.map((one) => ({ ...one, incident: [] })) }),
    ),
    registryKind,
    registryAddress,
    version: name === 'nanjing' ? '0.5.0' : version,
    syncers: replicas.map((replica, index) => ({ ...replica, leader: index === 0 })),
  };
  const role = name === 'frankfurt' ? 'viewer' : 'administrator';
  const managed = {
    name,
    role,
    connected: true,
    seenMs: startMs - site.forSeconds * 1_000,
    report,
    trustedSyncers: [],
  };
  return site.link === 'connected' ? managed : asAway(managed);
}
