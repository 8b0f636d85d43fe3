// The sites that are asked. `origin` has the applications, and manages `importer`, which has their copies.

import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import { startLoad } from '../../../daemon/lab/load.ts';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import { freePort } from '../../support/free-port.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry } from '../../support/registry.ts';
import type { BenchContext } from '../bench.ts';
import { startGeneratedPeer, type PeerOrder } from '../generated-peer.ts';
import {
  configFile,
  program,
  startMeasuredDaemon,
  type MeasuredDaemon,
} from '../measured-daemon.ts';

export interface Shape {
  readonly services: number;
  readonly instancesPerService: number;
  /** Import rules in force. */
  readonly rules?: number;
  /** Further sites. They cannot join a closed pool, so such a shape has no manager. */
  readonly played?: Omit<PeerOrder, 'cluster'>;
}

const few = { services: 15, instancesPerService: 20 };

export const shapes = {
  small: few,
  large: { services: 7_500, instancesPerService: 20 },
  'service-1000': { services: 1, instancesPerService: 1_000 },
  'service-10000': { services: 1, instancesPerService: 10_000 },
  'rules-100': { services: 7_500, instancesPerService: 2, rules: 100 },
  'rules-1000': { services: 7_500, instancesPerService: 2, rules: 1_000 },
  metadata: { ...few, played: { services: 1_000, instancesPerService: 20, noteLength: 4_000 } },
  sites: { ...few, played: { services: 75, instancesPerService: 4, sites: 99 } },
} as const satisfies Record<string, Shape>;

export interface AskedSite {
  readonly measured: MeasuredDaemon;
  readonly other: string;
  readonly configPath: string;
  readonly url: string;
  readonly token: string;
  readonly healthUrl: string;
  /** The rules in force, and one more exclusion. */
  readonly rulesPath: string;
  readonly rulesText: string;
}

export interface Pool extends AsyncDisposable {
  readonly origin: AskedSite;
  readonly importer: AskedSite;
  readonly isManaged: boolean;
}

/** Every shape has this service. */
export const service = 'orders-00000';
const importLimitMs = 600_000;

export async function startPool(context: BenchContext, shape: Shape): Promise<Pool> {
  await using stack = new AsyncDisposableStack();
  const { services, instancesPerService, rules = 0, played } = shape;
  const [first, second] = await Promise.all([
    startRegistry('lab'),
    startRegistry('lab', { maxInstances: 200_000 }),
  ]);
  for (const registry of [first, second]) stack.defer(() => registry.close());
  const load = await startLoad(first.url, {
    services,
    instancesPerService,
    heartbeatSeconds: 3_600,
  });
  stack.defer(() => load.stop());
  const others =
    played &&
    stack.use(await startGeneratedPeer({ ...played, cluster: 'site', reportsTo: 'shanghai' }));
  const join = others === undefined ? [] : [others.gossip];

  const start = async (cluster: string, other: string, registry: string, given: object[]) => {
    const direction = cluster === 'beijing' ? 'export' : 'import';
    const file = stack.use(await configFile({ rules: { [direction]: given } }));
    const rulesPath = path.join(path.dirname(file.path), 'rules.yaml');
    const exclusion = { match: { service }, action: 'exclude' };
    const rulesText = JSON.stringify({ rules: { [direction]: [exclusion, ...given] } });
    await writeFile(rulesPath, rulesText);
    // Joining restarts a daemon, which would get other ports.
    const [gossipPort, rpcPort, ...ports] = await Promise.all(Array.from({ length: 4 }, freePort));
    const [page, metrics] = ports.map((port) => `127.0.0.1:${port}`);
    const measured = stack.use(
      await startMeasuredDaemon(context, {
        cluster,
        registries: [registry],
        join,
        gossipPort: gossipPort!,
        rpcPort: rpcPort!,
        flags: ['--config', file.path, '--ui-addr', page!, '--metrics-addr', metrics!],
        // The addresses of the load exist nowhere, and may be somebody else's.
        env: { SYNCER_REACH_TRY: 'off' },
      }),
    );
    const { secret: token } = await measured.control.call('createToken', {
      name: 'bench',
      role: 'administrator',
    });
    const urls = { url: `http://${page}/`, healthUrl: `http://${metrics}/healthz` };
    return { measured, other, configPath: file.path, token, rulesPath, rulesText, ...urls };
  };
  const origin = await start('beijing', 'shanghai', first.url, []);
  if (others !== undefined) join.push(origin.measured.daemon.gossip);
  const importer = await start('shanghai', 'beijing', second.url, importRules(rules));
  if (others === undefined) await manage(origin.measured, importer.measured);

  const copies = services * instancesPerService + (others?.instances ?? 0);
  await importer.measured.until(
    ({ figures, peers }) =>
      figures?.foreignInstances === copies && peers?.peers.every(({ catchingUp }) => !catchingUp),
    importLimitMs,
    1_000,
  );
  const kept = stack.move();
  return {
    origin,
    importer,
    isManaged: others === undefined,
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

async function manage({ daemon: manager }: MeasuredDaemon, { daemon: site }: MeasuredDaemon) {
  const run = async ({ dataDir }: typeof site, line: string): Promise<string> => {
    const words = [program, ...line.split(' '), '--data-dir', dataDir];
    return (await promisify(execFile)(process.execPath, words, { env: cleanEnvironment() })).stdout;
  };
  await run(site, `join ${JSON.parse(await run(manager, 'invite --json')).code}`);
  await poll(() => run(site, `managers allow ${manager.cluster} --role admin --yes`), 60_000, 500);
}

/** Names, patterns, renames and conditions on instances. All of them include, so that every copy stays. */
function importRules(count: number): object[] {
  return Array.from({ length: count }, (_, at) => {
    const number = String(at * 6 + 1).padStart(5, '0');
    return [
      { match: { service: `stock-${number}` } },
      { match: { service: `*-${number}` }, rename: { app: 'remote-{app}' } },
      { match: { app: 'lab-*', service: `stock-${number.slice(0, -1)}?` }, absence: 'keep' },
      { match: { service: `stock-${number}`, property: { zone: 'z1' } } },
    ].map((rule) => ({ ...rule, action: 'include' }))[at % 4]!;
  });
}
