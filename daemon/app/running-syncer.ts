// What the dial policy needs of a syncer that has started: the ports that it really has, and those of the syncers beside it.

import { ConfigFile } from '../config/live/file.ts';
import { clientUrlOf } from '../ha/etcd-member/client-url.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { readAddress } from '../support/address.ts';
import type { RunningSyncer } from './dial-scope.ts';
import { secondInput } from '../move/second-settings.ts';
import {
  firstPortsVariable,
  portsAt,
  reservedPorts,
  syncerPorts,
  thisMachine,
  type ReservedPorts,
} from './reserved-ports.ts';
import type { StartContext } from './start-context.ts';
import type { MeshParts } from './start-mesh.ts';

/** `ports` are those of its listeners, which the system may have chosen. */
export function runningSyncer(
  context: StartContext,
  { site, claim }: MeshParts,
  ports: readonly (number | undefined)[],
): RunningSyncer {
  const { config, rules } = context;
  const ofSecond = secondDaemonPorts(context);
  const ofSyncers = (): readonly ReservedPorts[] => {
    const { from, to } = (rules?.config ?? config).move;
    return site.directory.syncers().flatMap(({ address, port, info }) => {
      if (![site.cluster, from, to].includes(info.cluster)) return [];
      // Nobody announces the other ports, which are usually the same at all replicas.
      return [
        ...portsAt(address, [port, info.rpcPort, info.clusterPort]),
        ...syncerPorts(config, address),
      ];
    });
  };
  return {
    isStopped: () => !claim.mayExport() || rules?.status().isUnreadable === true,
    confirmed() {
      // Every replica can write the rules of the site, and one may be a manager's own machine.
      const { pool } = site.security;
      return pool && pool.roster.untrustedBy(pool.root).length > 0 ? rules?.ownServe : undefined;
    },
    reserved: () => [
      ...reservedPorts(config),
      ...portsAt(thisMachine, [...ports, etcdClientPort(config.dataDir)]),
      ...ofSyncers(),
      ...ofSecond(),
      ...(JSON.parse(process.env[firstPortsVariable] ?? '[]') as readonly ReservedPorts[]),
    ],
  };
}

function etcdClientPort(dataDir: string): number | undefined {
  try {
    return Number(readAddress(clientUrlOf(dataPath(dataDir, 'etcd'))).port);
  } catch {
    // This syncer runs no etcd.
    return undefined;
  }
}

function secondDaemonPorts({ input, config }: StartContext): () => readonly ReservedPorts[] {
  let last = { text: '', ports: [] as readonly ReservedPorts[] };
  return () => {
    const file = input && new ConfigFile(secondInput(input, config.dataDir));
    const text = file?.read() ?? last.text;
    if (text === '') return [];
    if (text !== last.text) {
      const second = file?.load(text).config;
      last = { text, ports: second === undefined ? last.ports : reservedPorts(second) };
    }
    return last.ports;
  };
}
