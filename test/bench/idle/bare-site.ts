// A bare program with only the traffic of an idle syncer among a number of sites, which is its argument: a connection
// from and to each site with heartbeats and echoes, and one ping of gossip a second. It exchanges its ports with
// another one through its parent.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { HeartbeatPolicy } from '../../../daemon/mesh/replication/heartbeat-policy.ts';
import { defaultLimits, quietGridMs } from '../../../daemon/mesh/replication/limits.ts';

const host = '127.0.0.1';
const sites = Number(process.argv[2]);
const intervalMs =
  new HeartbeatPolicy('heartbeats', defaultLimits, () => sites).quietIntervalMs ??
  defaultLimits.heartbeatMs;
const tickMs = Math.min(intervalMs, quietGridMs);
const frame = Buffer.alloc(120);
const [ping, ack] = [Buffer.alloc(40), Buffer.alloc(150)];

const importers: Socket[] = [];
const server = createServer({ noDelay: true }, (socket) => importers.push(socket.resume()));
await once(server.listen(0, host), 'listening');
const gossip = createSocket('udp4', (bytes, from) => {
  if (bytes.length === ping.length) gossip.send(ack, from.port, host);
});
await once(gossip.bind(0, host), 'listening');
process.once('disconnect', () => process.exit());
process.send?.({ tcp: (server.address() as AddressInfo).port, udp: gossip.address().port });

const [other] = (await once(process, 'message')) as [{ tcp: number; udp: number }];
for (let site = 0; site < sites; site++) {
  const socket = connect({ host, port: other.tcp, noDelay: true });
  socket.on('data', () => socket.write(frame));
}
let tick = 0;
setInterval(() => {
  tick++;
  for (const [index, socket] of importers.entries()) {
    if ((index + tick) % (intervalMs / tickMs) === 0) socket.write(frame);
  }
}, tickMs);
setInterval(() => gossip.send(ping, other.udp, host), 1_000);
