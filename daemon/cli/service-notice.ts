// Tells whoever starts a daemon by hand that the system service wants the same ports.

import { thisHost, type Host } from '../../proto/service/host.ts';
import { isServiceDirectory } from '../../proto/service/paths.ts';
import { installedService } from '../../proto/service/service.ts';
import type { Message } from '../config/problems.ts';

const defaultPorts = [30_190, 30_191];

interface Listener {
  readonly bind: { readonly port: number };
}

/** It is only a notice, because ordinary users cannot read which ports the service really uses. */
export async function serviceNotices(
  config: { readonly dataDir: string; readonly gossip: Listener; readonly rpc: Listener },
  version: string,
  host: Host = thisHost(),
): Promise<readonly Message[]> {
  if (![config.gossip, config.rpc].some(({ bind }) => defaultPorts.includes(bind.port))) return [];
  if (isServiceDirectory(config.dataDir, host.platform, host.environment)) return [];
  const status = await installedService(version, host)?.status();
  if (status?.registered !== true) return [];
  return [{ key: 'cli.say.service-collides', parameters: { state: status.state } }];
}
