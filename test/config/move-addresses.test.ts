import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { askSyncer } from '../support/run-syncer.ts';

it('plans a move from a Eureka with a login to the Nacos of a Dubbo URL', async () => {
  const server = createServer(({ url = '', headers }, response) => {
    response.setHeader('content-type', 'application/json');
    const applications = { versions__delta: '1', apps__hashcode: '', application: [] };
    if (url === '/nacos/v1/console/server/state') response.end('{"version":"2.4.1"}');
    else if (headers.authorization !== `Basic ${btoa('mover:hunter2')}`)
      response.writeHead(401).end();
    else response.end(JSON.stringify({ applications }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const folder = mkdtempSync(path.join(tmpdir(), 'move-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'password');
  writeFileSync(file, 'hunter2\n');
  const start = ['move', 'start', '--dry-run', '--to', `nacos://${host}?namespace=ID&timeout=5`];
  const plan = (...from: string[]) =>
    askSyncer(path.join(folder, 'data'), [...start, '--from', ...from]);

  expect((await plan(`http://${host}/eureka`)).error).toContain('--from-account');
  for (const run of [
    await plan(`http://${host}/eureka`, '--from-account', 'mover', '--from-password-file', file),
    await plan(`http://mover:hunter2@${host}/eureka/`),
  ]) {
    expect(run).toMatchObject({
      code: 0,
      error: '! These parameters of the address are not used: timeout.\n',
    });
    expect(run.out).toContain(`http://${host}/eureka`);
    expect(run.out).not.toContain('hunter2');
  }
});
