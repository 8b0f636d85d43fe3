// One site manages two others, with real daemons. Each test continues the last.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../proto/control/client.ts';
import { requests, type ControlMethod } from '../../proto/control/requests.ts';
import { roles, suffices } from '../../proto/control/roles.ts';
import { asSyncerError } from '../../proto/errors.ts';
import { ControlServiceService } from '../../proto/gen/syncer/control/v1/control.ts';
import { startSites, type Site, type Sites } from '../e2e/sites.ts';
import { freePort } from '../support/free-port.ts';
import { askSyncer } from '../support/run-syncer.ts';

let sites: Sites;
let beijing: Site, shanghai: Site, lab: Site;
let manager: ControlClient;

const never = new AbortController().signal;
const run = ({ dataDir }: Site, line: string) => askSyncer(dataDir, line.split(' '));
async function json(site: Site, line: string) {
  const { code, out, error } = await run(site, `${line} --json`);
  return { exit: code, ...JSON.parse(out === '' ? error : out) };
}
const eventually = <Value>(read: () => Promise<Value>) =>
  expect.poll(read, { timeout: 60_000, interval: 200 });
const allow = (site: Site, role: string) =>
  run(site, `managers allow beijing --role ${role} --yes`);
const connect = () => connectControl(controlAddress(beijing.dataDir), { version: 'test' });
const reportOf = async (site: string) =>
  (await json(beijing, 'sites')).clusters.find(({ name }: any) => name === site)?.report;

/** Sends an empty request. Whatever else its handler answers, it was admitted. */
async function admission(client: ControlClient, method: ControlMethod): Promise<string> {
  const { path } = ControlServiceService[method];
  const answers = client.at({ site: 'shanghai' }).proxy(path, Buffer.alloc(0), never);
  try {
    for await (const _ of answers) break;
    return 'admitted';
  } catch (error) {
    const { code } = asSyncerError(error);
    return /^(access|internal|manage)\./.test(code) && code !== 'manage.no-manager'
      ? code
      : 'admitted';
  }
}

const methods = Object.keys(requests) as ControlMethod[];
const localOnly = [
  ...['keys', 'joinPool', 'secure', 'listTokens', 'createToken', 'withdrawToken'],
  ...['createRecoveryKey', 'announceRecoveryKey', 'takeOver', 'signReplacement'],
  ...['makeUiLink', 'watchManagedSites', 'forward', 'shutdown'],
];

beforeAll(async () => {
  const ports = await Promise.all(Array.from({ length: 6 }, freePort));
  sites = await startSites('lab', 3, (at) => ({
    gossipPort: ports[at]!,
    rpcPort: ports[at + 3]!,
    join: [],
    flags: ['--profile', 'local'],
  }));
  [beijing, shanghai, lab] = sites.all as [Site, Site, Site];
  for (const site of [shanghai, lab])
    await run(site, `join ${(await json(beijing, 'invite')).code}`);
  manager = await connect();
}, 180_000);

afterAll(async () => {
  manager.close();
  await sites.close();
});

it('answers no request without a grant', async () => {
  await eventually(() => admission(manager, 'whoAmI')).toBe('manage.refused');
  for (const method of methods)
    expect(await admission(manager, method), method).toBe('manage.refused');
  expect(await json(beijing, 'status --at shanghai')).toMatchObject({ exit: 77 });
  expect(await reportOf('shanghai')).toBeUndefined();
});

it('grants nothing without a confirmation, or to a stranger', async () => {
  expect(await json(shanghai, 'managers allow beijing --role admin')).toMatchObject({
    exit: 1,
    done: false,
  });
  expect(await json(shanghai, 'managers allow nobody --role admin --yes')).toMatchObject({
    exit: 66,
  });
  expect((await json(shanghai, 'managers')).managers).toEqual([]);
});

it.each(roles)('admits exactly the requests of the role %s', async (role) => {
  await allow(shanghai, role);
  // Later tests send these two, which end the daemon.
  const postponed = role === 'administrator' ? ['restart', 'leave'] : [];
  for (const method of methods.filter((one) => !postponed.includes(one))) {
    const byRole = suffices(role, requests[method].role) ? 'admitted' : 'manage.role';
    const wanted = localOnly.includes(method) ? 'manage.local-only' : byRole;
    expect(await admission(manager, method), method).toBe(wanted);
  }
});

it('gives a person no more than their role at the manager, and records both', async () => {
  const operator = manager.as({ person: { name: 'night-shift', via: 'token', role: 'operator' } });
  for (const method of methods.filter((one) => requests[one].role === 'administrator')) {
    expect(await admission(operator, method), method).toBe('access.role');
  }
  await operator.at({ site: 'shanghai' }).call('pause', { cluster: '' });
  await eventually(async () => (await run(shanghai, 'activity --output wide')).out).toContain(
    'night-shift@beijing',
  );
  await eventually(() => reportOf('shanghai')).toMatchObject({
    paused: true,
    verdict: { tone: 'paused' },
  });
});

it('decides at several sites after one plan, and says where it has not', async () => {
  await allow(lab, 'viewer');
  await eventually(() => reportOf('lab-1')).toBeDefined();
  expect(await json(beijing, 'resume --at all')).toMatchObject({ done: false });
  expect(await json(beijing, 'resume --at shanghai --dry-run')).toMatchObject({ action: 'resume' });
  expect(await json(shanghai, 'resume --dry-run')).toMatchObject({ exit: 0 });
  expect((await json(shanghai, 'status')).summary.overall).toBe('paused');
  expect(await json(beijing, 'resume --at all --yes')).toMatchObject({
    exit: 77,
    done: false,
    sites: [
      { site: 'lab-1', done: false, error: { code: 'manage.role' } },
      { site: 'shanghai', done: true, result: { pausedAll: false } },
    ],
  });
  await allow(lab, 'admin');
  expect(await json(beijing, 'config set guard.count=7 --at all --yes')).toMatchObject({
    exit: 0,
    done: true,
  });
  const count = async (site: Site) =>
    (await json(site, 'config show')).entries.find(({ key }: any) => key === 'guard.count').value;
  expect([await count(shanghai), await count(lab)]).toEqual([7, 7]);
  expect(await count(beijing)).not.toBe(7);
  const { entries } = await json(beijing, 'activity --action managed --site lab-1');
  expect(entries.map(({ reason }: any) => reason)).toEqual([
    'change settings (guard.count) at lab-1: done',
    'resume at lab-1: not done (manage.role)',
  ]);
});

it('applies held removals and dismisses their service at all sites', async () => {
  const { applications } = beijing;
  const serviceId = await applications.service({ serviceName: 'orders' });
  const ids = await Promise.all(
    Array.from({ length: 30 }, (_, at) =>
      applications.instance(serviceId, { endpoints: [`rest://orders-${at}.example:80`] }),
    ),
  );
  const copies = async () =>
    Promise.all([shanghai, lab].map(async (site) => (await json(site, 'instances orders')).total));
  await eventually(copies).toEqual([30, 30]);
  for (const id of ids) applications.abandon(serviceId, id);
  await beijing.registry.restart({ emptyData: true, downMs: 1_000 });
  await eventually(() => json(beijing, 'stop-waiting')).toMatchObject({ ended: true });
  for (const site of ['shanghai', 'lab-1'])
    await eventually(() => reportOf(site)).toMatchObject({ held: 30 });
  const { out } = await run(beijing, 'held approve --site beijing --at all --yes');
  expect(out.match(/Removes 30 held copies of beijing/g)).toHaveLength(2);
  await eventually(copies).toEqual([0, 0]);
  const planned = { plan: { services: [expect.stringContaining('orders')] } };
  await eventually(() => json(beijing, 'dismiss orders --at all')).toMatchObject({
    sites: [planned, planned],
  });
  expect(await json(beijing, 'dismiss orders --at all --yes')).toMatchObject({ done: true });
}, 120_000);

it('sets up calls at both ends in one command', async () => {
  const serviceId = await lab.applications.service({ serviceName: 'sensors' });
  await lab.applications.instance(serviceId, { endpoints: ['rest://192.0.2.7:8080'] });
  await eventually(async () => (await json(shanghai, 'instances sensors')).total).toBe(1);
  expect(await json(beijing, 'calls request lab-1 --at shanghai --allow --yes')).toMatchObject({
    done: true,
    allowed: { done: true },
  });
  // The request reaches the lab with the next report of shanghai.
  await eventually(() => json(lab, 'calls allow shanghai --dry-run')).toMatchObject({
    changes: false,
  });
});

it.each([
  ['status --at ', 'request.wrong-argument'],
  ['status --at nowhere', 'manage.unknown-site'],
  ['status --at shanghai/none', 'manage.unknown-node'],
  ['expel shanghai --at all', 'manage.one-site'],
  ['config set guard.count=9 --at shanghai --config own.yaml', 'manage.local-flag'],
  ['managers revoke beijing --at shanghai', 'manage.own-grant'],
  ['leave --at shanghai', 'manage.unconfirmed'],
  ['stop --at shanghai', 'manage.local-only'],
])('refuses “%s”', async (line, code) => {
  expect(await json(beijing, line)).toMatchObject({ error: { code } });
});

it('answers while many pages are open', async () => {
  const site = manager.at({ site: 'shanghai' });
  const closed = new AbortController();
  const pages = Array.from({ length: 20 }, () =>
    site.stream('watchState', { minIntervalMs: 60_000 }, closed.signal),
  );
  await Promise.all(pages.map((page) => page[Symbol.asyncIterator]().next()));
  expect(await site.call('whoAmI', {})).toMatchObject({ via: 'manager' });
  closed.abort();
});

it('says that a frozen site is late', { tags: 'posix' }, async () => {
  const site = manager.at({ site: 'shanghai' });
  await site.call('whoAmI', {});
  shanghai.daemon.signal('SIGSTOP');
  const asked = site.call('whoAmI', {}, 200).finally(() => shanghai.daemon.signal('SIGCONT'));
  await expect(asked).rejects.toMatchObject({ code: 'manage.timeout' });
});

it('restarts a site, which keeps its grant', async () => {
  expect(await json(beijing, 'restart --at shanghai')).toMatchObject({ exit: 0, restarted: true });
  await eventually(() => reportOf('shanghai')).toMatchObject({ connected: true });
});

it('ends open streams when the grant is revoked, and forgets the site', async () => {
  const states = manager.at({ site: 'lab-1' }).stream('watchState', { minIntervalMs: 0 }, never);
  await states[Symbol.asyncIterator]().next();
  await run(lab, 'managers revoke beijing');
  await expect(Array.fromAsync(states)).rejects.toMatchObject({ code: 'manage.refused' });
  await eventually(() => reportOf('lab-1')).toBeUndefined();
});

it('shows a site that is away as unknown, also after a restart of the manager', async () => {
  expect(await json(beijing, 'leave --at shanghai --confirm shanghai')).toMatchObject({
    left: true,
  });
  await shanghai.daemon.exited;
  const unknown = { connected: false, verdict: { tone: 'unknown' } };
  await eventually(() => reportOf('shanghai')).toMatchObject(unknown);
  await run(beijing, 'restart');
  expect(await reportOf('shanghai')).toMatchObject(unknown);
  expect(await json(beijing, 'pause --at shanghai')).toMatchObject({
    exit: 69,
    error: { code: 'manage.away' },
  });
});

it('does not change this machine in place of a site while its daemon is stopped', async () => {
  await run(beijing, 'stop');
  await beijing.daemon.exited;
  expect(await json(beijing, 'config set guard.count=9 --at lab-1')).toMatchObject({
    error: { code: 'manage.no-daemon' },
  });
});
