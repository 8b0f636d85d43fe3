// A registry with its syncer.

import type { WhyAnswer } from '../../../proto/gen/syncer/control/v1/control.ts';
import { gatewayPid } from '../../calls/gateway-process.ts';
import { startDaemon } from '../../support/daemon.ts';
import { freePort, freePortRange } from '../../support/free-port.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import type { Framework } from './framework.ts';

export type Site = Awaited<ReturnType<typeof startSite>>;

const callPorts = 20;

export async function startSite(
  cluster: string,
  framework: Framework,
  host: string,
  stack: AsyncDisposableStack,
) {
  const registry = stack.adopt(await framework.startRegistry(), (started) => started.close());
  const port = await freePortRange(callPorts);
  const daemon = await startDaemon({
    cluster,
    // Only addresses near a syncer are probed.
    host,
    registries: [registry.url],
    // They have to survive the restarts of `invite` and `move finish`.
    gossipPort: await freePort(),
    rpcPort: await freePort(),
    flags: ['--sc-plugin', registry.kind],
    env: { SYNCER_CALLS_ADVERTISE: host, SYNCER_CALLS_PORTS: `${port}-${port + callPorts - 1}` },
  });
  const setSilent = (isSilent: boolean): void => {
    for (const pid of [daemon.pid, gatewayPid(daemon)])
      if (pid !== undefined) process.kill(pid, isSilent ? 'SIGSTOP' : 'SIGCONT');
  };
  stack.defer(async () => {
    setSilent(false);
    await daemon.stop();
  });
  const run = async (...words: string[]): Promise<string> => {
    const { code, out, error } = await askSyncer(daemon.dataDir, words);
    if (code !== 0) throw new Error(`syncer ${words.join(' ')} at ${cluster}: ${out}${error}`);
    return out;
  };
  return {
    host,
    registry,
    run,
    isCallPort: (other: number) => other >= port && other < port + callPorts,
    setSilent,
    async set(settings: Readonly<Record<string, unknown>>): Promise<void> {
      const assignments = Object.entries(settings).map(
        ([key, value]) => `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`,
      );
      await run('config', 'set', '--yes', ...assignments);
    },
    async why(subject: string): Promise<WhyAnswer> {
      const { out } = await askSyncer(daemon.dataDir, ['why', subject, '--json']);
      return JSON.parse(out) as WhyAnswer;
    },
  };
}
