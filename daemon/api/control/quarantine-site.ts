// Takes the copies of a silent site out of service, or puts them back.

import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type {
  Person,
  QuarantineRequest,
  QuarantineResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { ControlBackend } from './ports.ts';

const actions: readonly string[] = ['plan', 'start', 'end'];

export function quarantineSite(
  { engine }: Pick<ControlBackend, 'engine'>,
  { cluster, action }: QuarantineRequest,
  by: Person,
): QuarantineResponse {
  if (!actions.includes(action)) throw wrongArgument('action', action, actions.join(', '));
  const peer = engine.status().peers.find((each) => each.cluster === cluster);
  if (peer === undefined)
    throw new SyncerError('request.not-found', { kind: 'cluster', name: cluster });
  const isConnected = peer.link === 'connected';
  if (isConnected ? action !== 'end' : peer.paused) {
    const why = isConnected ? 'connected' : 'paused';
    throw new SyncerError('request.not-quarantinable', { cluster, why });
  }
  if (action !== 'plan') engine.quarantine(cluster, action === 'start', by);
  return engine.quarantineEffect(cluster, action === 'end');
}
