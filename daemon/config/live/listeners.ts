// The addresses on which a configuration listens, and whether this machine can.

import { SyncerError } from '../../../proto/errors.ts';
import { tryListening } from '../../support/listen.ts';
import type { Config } from '../schema.ts';

/** Tries the addresses of `config`, except those that this process has `open`. */
export async function listenProblems(
  config: Config,
  open: ReturnType<typeof listenersOf>,
): Promise<readonly SyncerError[]> {
  const errors: unknown[] = [];
  for (const { key, host, port } of listenersOf(config)) {
    const ours = open.filter((one) => one.port === port);
    if (ours.some((one) => one.host === host)) continue;
    const at = { host, port: ours.length > 0 ? 0 : port };
    await tryListening(at, key, key === 'gossip.bind').catch((error: unknown) =>
      errors.push(error),
    );
  }
  return errors.filter((error) => error instanceof SyncerError);
}

/** Calls through the pool skip a port that is in use, so they never stop a start. */
export function listenersOf({ gossip, rpc, metrics, ui, mode, cluster }: Config) {
  const hasEtcd = mode === 'cluster' && cluster.etcd.length === 0;
  return Object.entries({
    'gossip.bind': gossip.bind,
    'rpc.bind': rpc.bind,
    'metrics.bind': metrics.bind,
    'ui.bind': ui.bind,
    'cluster.port': hasEtcd ? { host: gossip.bind.host, port: cluster.port } : undefined,
  }).flatMap(([key, bind]) => (bind === undefined ? [] : { key, ...bind }));
}
