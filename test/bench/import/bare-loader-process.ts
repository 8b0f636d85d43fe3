// The process of bare-loader.ts. It receives its order from its parent, and answers with what the work cost.

import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { atOnce, headers, root, type Load, type LoadOrder } from './bare-loader.ts';

process.once('disconnect', () => process.exit());
const ordered = once(process, 'message') as Promise<[LoadOrder]>;
process.send?.('ready');
const [{ url, bodies, concurrency }] = await ordered;
const { hostname: host, port } = new URL(url);
const agent = new Agent({ keepAlive: true });
const [startMs, startUsage] = [performance.now(), process.cpuUsage()];
await atOnce(bodies.services, concurrency, ({ body }) => post('/microservices', body));
await atOnce(bodies.instances, concurrency, ({ serviceId, body }) =>
  post(`/microservices/${serviceId}/instances`, body),
);
const { user, system } = process.cpuUsage(startUsage);
process.send?.({
  seconds: (performance.now() - startMs) / 1000,
  cpuMs: (user + system) / 1000,
} satisfies Load);

function post(path: string, body: string): Promise<void> {
  return new Promise((resolve, reject) => {
    request({ host, port, agent, method: 'POST', path: root + path, headers }, (answer) => {
      answer.resume().once('end', () => {
        if (answer.statusCode === 200) resolve();
        else reject(new Error(`POST ${path}: ${answer.statusCode}`));
      });
    })
      .once('error', reject)
      .end(body);
  });
}
