// A real daemon and a robot that is busy: the failure shows, no secret does, and the alert outlives the process.

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { syncer } from '../web/ui-session.ts';
import { startSites, type Site } from './sites.ts';

it('an alert waits for a busy robot, visibly, over a crash', { timeout: 240_000 }, async () => {
  let isBusy = true;
  const delivered: { readonly login: string | undefined; readonly body: string }[] = [];
  // The robot, and for all other paths a broken registry.
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      if (request.url?.startsWith('/robot/') !== true) return response.writeHead(500).end();
      if (!isBusy) delivered.push({ login: request.headers.authorization, body });
      return response.end(JSON.stringify({ errcode: isBusy ? 130_101 : 0, errmsg: request.url }));
    });
  });
  await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
  onTestFinished(() => server.close().closeAllConnections());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const dataDir = await mkdtemp(join(tmpdir(), 'syncer-notify-'));
  onTestFinished(() => rm(dataDir, { recursive: true, force: true }));
  const file = join(dataDir, 'settings.yaml');
  const url = `http://ops:hunter2-password@${host}/robot/send?access_token=hunter2-token`;
  const receivers = [{ url, secret: 'hunter2-secret', headers: { 'x-key': 'hunter2-header' } }];
  await writeFile(file, JSON.stringify({ notify: { afterSeconds: 0, receivers } }));
  const start = async (...flags: readonly string[]) => {
    const daemon = await startDaemon({
      cluster: 'beijing',
      registries: [`http://${host}`],
      dataDir,
      flags: ['--config', file, ...flags],
    });
    onTestFinished(async () => {
      await daemon.stop();
    });
    return daemon;
  };

  const metrics = `127.0.0.1:${await freePort()}`;
  const first = await start('--metrics-addr', metrics);
  await poll(
    async () =>
      /code="notify-failing"/.exec(await (await fetch(`http://${metrics}/metrics`)).text())?.[0],
    60_000,
    500,
  );
  const status = await syncer(dataDir, 'status');
  expect(status.replaceAll(/\s+/g, ' ')).toContain(`not reached ${host}: 130101`);
  const shown = [status, await syncer(dataDir, 'config', 'show'), JSON.stringify(first.log)];
  expect(shown.join()).not.toContain('hunter2');

  await first.stop('SIGKILL');
  isBusy = false;
  await start();
  const { login, body } = await poll(() => delivered[0], 60_000);
  expect(login).toBe(`Basic ${btoa('ops:hunter2-password')}`);
  expect(body).toContain('●');
});

it(
  'a dead site gives one message at a receiver that all sites share',
  { timeout: 240_000 },
  async () => {
    const paths: string[] = [];
    const server = createServer((request, response) => {
      void text(request).then((body) => {
        const { begun } = JSON.parse(body) as { begun: { code: string }[] };
        if (begun.some(({ code }) => code === 'peer-silent')) paths.push(request.url ?? '');
        response.end();
      });
    });
    await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
    onTestFinished(() => server.close().closeAllConnections());
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const sites = await startSites('lab', 4, (index) => ({
      env: {
        SYNCER_NOTIFY_URL: `${origin}/shared,${origin}/own-${index}`,
        SYNCER_NOTIFY_AFTER_SECONDS: '5',
      },
    }));
    onTestFinished(() => sites.close());
    for (const { cluster, applications } of sites.all)
      await applications.instance(await applications.service({ serviceName: cluster }));
    await sites.inSync();

    await sites.all[0]?.daemon.stop('SIGKILL');
    // A site's last word on the incident is stored when nothing waits any more.
    const hasDecided = async ({ dataDir }: Site): Promise<boolean> => {
      const stored = await readFile(join(dataDir, 'notified.json'), 'utf8').catch(() => '');
      return stored.includes('peer-silent') && !stored.includes('"begun"');
    };
    await expect
      .poll(() => Promise.all(sites.all.slice(1).map(hasDecided)), {
        timeout: 180_000,
        interval: 500,
      })
      .toEqual([true, true, true]);
    expect(paths.toSorted()).toEqual(['/own-1', '/own-2', '/own-3', '/shared']);
  },
);

it(
  'sends to a new webhook without a restart, and keeps it out of the log',
  { timeout: 240_000 },
  async () => {
    const paths: string[] = [];
    const server = createServer((request, response) => {
      const isHook = request.url?.startsWith('/hook/') === true;
      if (isHook) paths.push(request.url ?? '');
      response.writeHead(isHook ? 200 : 500).end();
    });
    await new Promise<void>((done) => server.listen(0, '127.0.0.1', done));
    onTestFinished(() => server.close().closeAllConnections());
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const daemon = await startDaemon({ cluster: 'beijing', registries: [origin] });
    onTestFinished(async () => {
      await daemon.stop();
    });
    for (const path of ['/hook/hunter2-first', '/hook/hunter2-second']) {
      const assignments = ['notify.afterSeconds=0', `notify.urls=${origin}${path}`];
      expect(await syncer(daemon.dataDir, 'config', 'set', ...assignments)).toContain(
        'No restart is needed',
      );
      await poll(() => paths.find((one) => one === path), 100_000);
    }
    expect(JSON.stringify(daemon.log)).not.toContain('hunter2');
  },
);
