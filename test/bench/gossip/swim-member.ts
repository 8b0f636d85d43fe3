// A process with members of the npm package `swim`. It answers the requests of `member-process.ts` that `swim` can.
// Its argument is the folder in which the package is installed.

import type { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { PoolSettings } from '../../../daemon/mesh/gossip/pool.ts';
import { freePort } from '../../support/free-port.ts';
import type { MemberRequest } from '../../support/gossip-member.ts';

interface Swim extends EventEmitter {
  bootstrap(hosts: readonly string[], done: (error?: Error) => void): void;
  join(hosts: readonly string[], done: (error?: Error) => void): void;
}

const load = createRequire(join(process.argv[2] ?? '', 'package.json'));
const Swim = load('swim') as new (options: object) => Swim;
const faulty = 2;
/**
 * It probes as often as the LAN profile. Its own defaults, 20 ms and less, take most members for dead. A suspicion must
 * end before the next probe, which would begin it anew.
 */
const times = {
  interval: 1_000,
  pingTimeout: 200,
  pingReqTimeout: 500,
  suspectTimeout: 900,
  joinTimeout: 10_000,
};
const members = new Map<string, Swim>();
const nowMs = (): number => performance.timeOrigin + performance.now();

process.on('message', (request: MemberRequest) => {
  handle(request).then(
    (value) => process.send?.({ id: request.id, value }),
    (error: unknown) => process.send?.({ id: request.id, error: String(error) }),
  );
});
process.on('disconnect', () => process.exit(0));

async function handle(request: MemberRequest): Promise<unknown> {
  if (request.op === 'start') return start(request.settings);
  if (request.op !== 'join') throw new Error(`swim has no ${request.op}`);
  const swim = members.get(request.node)!;
  const begunMs = nowMs();
  await promisify(swim.join.bind(swim))(request.addresses);
  return { begunMs };
}

async function start({ node, bind }: PoolSettings): Promise<unknown> {
  const port = bind.port || (await freePort());
  const swim = new Swim({ local: { host: `${bind.host}:${port}`, meta: node }, ...times });
  const tell = (type: string, name: string): void =>
    void process.send?.({ node, event: { type, member: { name } }, atMs: nowMs() });
  swim.on('change', ({ meta, state }: { meta: string; state: number }) =>
    tell(state === faulty ? 'member-failed' : 'member-joined', meta),
  );
  await promisify(swim.bootstrap.bind(swim))([]);
  members.set(node, swim);
  tell('member-joined', node);
  return { host: bind.host, port };
}
