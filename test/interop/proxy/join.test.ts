// Real daemons: an edge that only reaches Squid joins a hub, which serves on port 443 behind a load balancer.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { expect, it, vi, type TestContext } from 'vitest';
import { allConnected, askJson, createEdgeNetwork } from '../../network/edge-sites.ts';
import { changesCross } from '../../network/machines.ts';
import { squidUnavailable, startSquid } from '../../support/squid.ts';

async function createSites(context: TestContext) {
  const reason = squidUnavailable();
  if (reason !== undefined) context.skip(reason);
  const { internet, start } = createEdgeNetwork(context);
  const balancer = internet.addRouter();
  const hubHost = balancer.addHost();
  balancer.forwardPort(443, hubHost, 30_191);
  const firewall = internet.addRouter({ forwards: 'nothing' });
  const squid = await startSquid({ host: firewall.privateAddress, wrap: firewall.wrap });
  context.onTestFinished(() => squid.stop());
  const address = `${balancer.address}:443`;
  const hub = await start('hub', hubHost, { settings: { rpc: { advertise: address } } });
  const invite = async (words = ''): Promise<string> =>
    (await askJson<{ code: string }>(hub, `invite ${words}`.trim())).code;
  const startEdge = (name: string, proxy: string) =>
    start(name, firewall.addHost(), { env: { HTTPS_PROXY: proxy, https_proxy: '' } });
  return { hub, hubHost, balancer, squid, invite, startEdge };
}

it('joins through the proxy, and shows its password nowhere', async (context) => {
  const { hub, squid, invite, startEdge } = await createSites(context);
  const edge = await startEdge('edge', squid.url);
  expect(await edge.ask(`join ${await invite()}`)).toContain('hub');
  await allConnected([hub, edge]);
  await changesCross([hub, edge]);

  const file = join(edge.home, 'bundle.zip');
  await askJson(edge, `support-bundle ${file}`);
  const bundle = Object.values(unzipSync(readFileSync(file))).map((bytes) => Buffer.from(bytes));
  const shown = [...bundle, JSON.stringify(edge.daemon.log), await edge.ask('doctor')].join('\n');
  const { username, password } = new URL(squid.url);
  const plain = decodeURIComponent(password);
  for (const secret of [password, plain, btoa(`${username}:${plain}`)]) {
    expect(shown).not.toContain(secret);
  }
});

it('says what is missing: the port, the login, or the variable of the daemon', async (context) => {
  const { balancer, squid, invite, startEdge } = await createSites(context);
  const [right, stranger, unset] = await Promise.all([
    startEdge('right', squid.url),
    startEdge('stranger', `http://edge:wrong-password@${squid.address}`),
    startEdge('unset', ''),
  ]);
  const code = await invite();
  const otherPort = await invite(`--addr ${balancer.address}:30191`);
  vi.stubEnv('HTTPS_PROXY', squid.url);
  context.onTestFinished(() => void vi.unstubAllEnvs());
  const [forbidden, refused, shellOnly] = await Promise.all([
    right.ask(`join ${otherPort}`),
    stranger.ask(`join ${code}`),
    unset.ask(`join ${code}`),
  ]);
  expect(forbidden).toMatch(/HTTP 403 from the proxy.*only port 443/);
  expect(refused).toMatch(/HTTP 407 from the proxy.*wants a login/);
  expect(refused).not.toContain('wrong-password');
  expect(shellOnly).toContain('This shell has HTTPS_PROXY');
});

it('does not report the health checks of a load balancer', async (context) => {
  const { hub, hubHost, balancer, invite } = await createSites(context);
  await invite();
  const before = hub.daemon.log.length;
  // Some load balancers end a check with a reset.
  const checks = `for (let count = 0; count < 200; count += 1) {
    const socket = net.connect(30191, '${hubHost.address}');
    await events.once(socket, 'connect');
    await events.once(count % 2 === 0 ? socket.end().resume() : socket.resetAndDestroy(), 'close');
  }`;
  const [file = '', ...words] = balancer.wrap([
    process.execPath,
    '-e',
    `(async () => {${checks}})()`,
  ]);
  execFileSync(file, words);
  await askJson(hub, 'status');
  const problems = hub.daemon.log.slice(before).filter(({ level }) => /warn|error/.test(level));
  expect(problems).toEqual([]);
});
