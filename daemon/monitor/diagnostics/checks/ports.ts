// Checks that the ports are free, or used by the running daemon.

import { createSocket } from 'node:dgram';
import { connect, createServer } from 'node:net';
import { isServiceDirectory } from '../../../../proto/service/paths.ts';
import { fail, ok, skipped, type Check, type CheckContext } from '../check.ts';
import { type HostPort } from '../../../config/values.ts';
import { isWildcard } from '../../../config/addresses.ts';
import { hostPort } from '../../../support/address.ts';

const answerTimeoutMs = 2_000;

export const ports: Check = {
  id: 'ports',
  async run(context) {
    const { bind, rpc } = boundAddresses(context);
    const values = { bind: hostPort(bind.host, bind.port), rpc: hostPort(rpc.host, rpc.port) };
    for (const [place, option] of [
      [bind, '--bind-addr'],
      [rpc, '--rpc-addr'],
    ] as const) {
      const problem = await problemAt(context, place, place === bind);
      if (problem === undefined) continue;
      const detail = { address: hostPort(place.host, place.port), option, detail: problem };
      // systemd gives the service the right to low ports, but not other processes of its user.
      if (
        problem === 'EACCES' &&
        context.running === undefined &&
        isServiceDirectory(context.dataDirectory)
      )
        return skipped('doctor.text.ports-of-service', detail);
      if (problem === 'EACCES')
        return fail('doctor.text.ports-taken', 'errors.listen.permission.remedy', {
          ...detail,
          key: option,
        });
      return context.running === undefined
        ? fail('doctor.text.ports-taken', 'doctor.remedy.ports-taken', detail)
        : fail('doctor.text.ports-silent', 'doctor.remedy.ports-silent', detail);
    }
    return context.running === undefined
      ? ok('doctor.text.ports-free', values)
      : ok('doctor.text.ports-held', values);
  },
};

/**
 * Returns the ports that are in use. If port 0 is configured, the system has chosen one, which the
 * pool knows.
 */
export function boundAddresses({ bind, rpc, running }: CheckContext): {
  readonly bind: HostPort;
  readonly rpc: HostPort;
} {
  const own = running?.members.find(({ name }) => name === running.node);
  if (own === undefined) return { bind, rpc };
  return {
    bind: { host: bind.host, port: bind.port || own.port },
    rpc: { host: rpc.host, port: rpc.port || (own.info?.rpcPort ?? 0) },
  };
}

/** Whether nobody needs to reach this machine: its site dials out, and has no other syncer. */
export function needsNoPort({ running }: CheckContext): boolean {
  if (running?.routes?.dialsOut !== true) return false;
  const { node, members, sync } = running;
  return !members.some((one) => one.name !== node && one.info?.cluster === sync.cluster);
}

async function problemAt(
  { running }: CheckContext,
  place: HostPort,
  gossip: boolean,
): Promise<string | undefined> {
  if (running !== undefined) return connects(place);
  return (await listensTcp(place)) ?? (gossip ? await listensUdp(place) : undefined);
}

/** `undefined` if all is well, otherwise the system's error code. */
type Probe = Promise<string | undefined>;

function connects({ host, port }: HostPort): Probe {
  return new Promise((resolve) => {
    const socket = connect({ host: isWildcard(host) ? 'localhost' : host, port });
    socket.setTimeout(answerTimeoutMs);
    const end = (result: string | undefined): void => {
      socket.destroy();
      resolve(result);
    };
    socket.once('connect', () => end(undefined));
    socket.once('timeout', () => end('ETIMEDOUT'));
    socket.once('error', (error) => end(codeOf(error)));
  });
}

function listensTcp({ host, port }: HostPort): Probe {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error) => resolve(codeOf(error)));
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(undefined)));
  });
}

function listensUdp({ host, port }: HostPort): Probe {
  return new Promise((resolve) => {
    const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
    socket.once('error', (error) => {
      socket.close();
      resolve(codeOf(error));
    });
    socket.bind({ address: host, port, exclusive: true }, () =>
      socket.close(() => resolve(undefined)),
    );
  });
}

function codeOf(error: Error): string {
  return 'code' in error && typeof error.code === 'string' ? error.code : error.message;
}
