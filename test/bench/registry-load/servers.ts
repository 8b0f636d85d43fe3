// The ServiceCenters whose load is measured: each with all its processes, and with the flags of a daemon beside it.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startServiceCenter, type ServiceCenterSettings } from '../../support/servicecenter.ts';
import { configFile } from '../measured-daemon.ts';

export interface MeasuredServer extends AsyncDisposable {
  readonly url: string;
  /** The server, and its etcd if that is a process of its own. */
  readonly pids: readonly number[];
  readonly flags: readonly string[];
}

/** With `etcdBeside`, the flags make a daemon watch that etcd. */
export async function startServer(settings: ServiceCenterSettings = {}): Promise<MeasuredServer> {
  await using stack = new AsyncDisposableStack();
  const server = stack.adopt(await startServiceCenter(settings), (each) => each.close());
  const { etcd } = server;
  const options = settings.etcdBeside === true ? { etcd: [etcd?.clientUrl] } : {};
  const config = stack.use(await configFile({ registry: { options } }));
  const etcdPids =
    etcd === undefined
      ? []
      : [Number.parseInt(readFileSync(join(server.home, 'data', 'etcd.pid'), 'utf8'))];
  const owned = stack.move();
  return {
    url: server.address,
    pids: [server.pid ?? 0, ...etcdPids],
    flags: ['--config', config.path],
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
