// For each page: the situation that it assumes, the machine on which each command runs, and the result that it promises.

import { expect } from 'vitest';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { pathFrom } from '../../support/missing.ts';
import { ensurePage } from '../../web/page.ts';
import { isolatedNetwork, type AddMachine, type Machine } from './machines.ts';
import type { Page } from './page.ts';
import { codesIn, invite, loseData, register, startSite, twoSites, withLab } from './sites.ts';

type Scenario = (page: Page, add: AddMachine) => Promise<void>;

const nacosSyncDump = `
INSERT INTO cluster (cluster_id, cluster_name, cluster_type, connect_key_list) VALUES
  ('1', 'old', 'EUREKA', '["10.0.0.9:8761/eureka"]'), ('2', 'new', 'NACOS', '["10.0.0.9:8848"]');
INSERT INTO task (source_cluster_id, dest_cluster_id, service_name, task_status) VALUES ('1', '2', 'orders', 'SYNC');
`;

/** Lets the instance at port 8080 answer. */
const serveOrders = (machine: Machine) =>
  machine.start('syncer lab --listen 0.0.0.0:8080', /http:/);

/** A request needs a moment to reach the other site, less than a person does. */
async function allowCalls(machine: Machine, line: string): Promise<string> {
  await machine.until(`${line} --dry-run`, /./);
  return machine.confirm(line);
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  async 'start/install.md'(page, add) {
    const version = (await add('10.0.0.10').run(page.take('--version'))).trim();
    const named = page.commands.filter((line) => /syncer(?:-server)?[-:]\d/.test(line));
    for (const line of named) expect(line).toContain(version);
  },

  async 'start/two-sites.md'(page, add) {
    const addBoth = (addTo: AddMachine) =>
      Promise.all([withLab(addTo('10.0.0.10'), 'orders'), withLab(addTo('10.0.0.11'), 'payments')]);
    const [beijing, shanghai] = await addBoth(add);
    await beijing.run(page.take('beijing'));
    const code = await invite(beijing, page.take('invite'));
    await shanghai.run(page.take('shanghai', { '44DG8-ZR000-…': code }));
    const [status, services] = [page.take('status'), page.take('services')];
    const withoutInvitation = await addBoth(isolatedNetwork());
    for (const machine of withoutInvitation) await machine.start(page.take('daemon'));
    for (const machine of [beijing, shanghai, ...withoutInvitation]) {
      await machine.until(status, /^● In sync with 1 site/);
      await machine.until(services, /orders.*payments|payments.*orders/);
    }
  },

  async 'guides/access-control.md'(page, add) {
    const beijing = await withLab(add('10.0.0.10'));
    ensurePage();
    await startSite(beijing, 'beijing', '--ui-addr 127.0.0.1:30180');
    const [token = ''] = /syncer_\S+/.exec(await beijing.run(page.take('token create'))) ?? [];
    expect(await beijing.run(page.take('token list'))).toMatch(/grafana.*viewer/);
    const values = {
      'https://ops.example.com/beijing/': 'http://127.0.0.1:30180/',
      'syncer_…': token,
    };
    const withToken = `${page.take('export', values)}\n${page.take('status')}`;
    expect(await beijing.run(withToken)).toContain(beijing.address);
    await beijing.run(page.take('token revoke'));
    await expect(beijing.run(withToken)).rejects.toThrow('ended with 77');
  },

  async 'guides/calls.md'(page, add) {
    const [beijing, lab] = await twoSites(add, 'beijing', 'lab-2');
    await serveOrders(lab);
    await beijing.confirm(page.take('calls request'));
    expect(await allowCalls(lab, page.take('calls allow'))).toContain('orders');
    expect(await beijing.run(page.take('peers.relayCalls'))).toMatch(/restart/i);
    expect(await beijing.run(page.take('calls.advertise'))).toMatch(/restart/i);
    await beijing.until(page.take('why'), /10\.0\.0\.5:21\d{3}/);
    const [copy] = /10\.0\.0\.5:21\d{3}/.exec(await beijing.run('syncer instances orders')) ?? [];
    await beijing.until(`curl -sSi http://${copy}`, 'HTTP/1.1');
  },

  // With labs, because ../move runs the same commands with a real Eureka and Nacos.
  async 'guides/change-registry.md'(page, add) {
    const old = await withLab(add('10.0.0.1'), 'orders');
    const next = await withLab(add('10.0.0.2'));
    await old.run(page.take('move start', { '8761/eureka': '30100', '8848': '30100' }));
    await old.until(page.take('syncer move'), 'orders');
    const check = page.take('--check');
    await expect(old.run(check)).rejects.toThrow('ended with 1:');
    await register(next, 'payments');
    await old.run(
      'curl -fsS -X DELETE http://127.0.0.1:30100/v4/default/registry/microservices/orders/instances/first',
    );
    await old.until(check, 'can be switched off');
    await old.confirm(page.take('move finish'));
    await old.until('syncer status', '10.0.0.2');
  },

  async 'guides/developer-laptop.md'(page, add) {
    const staging = await withLab(add('10.0.0.10'), 'orders', 'payments');
    const laptop = await withLab(add('10.0.0.20'), 'orders');
    await startSite(staging, 'staging');
    laptop.save('laptop.yaml', page.settings[0] ?? '');
    await laptop.start(page.take('daemon'));
    await laptop.run(page.take('join', { CODE: await invite(staging) }));
    await laptop.until('syncer instances payments', staging.address);
    const orders = await laptop.run(page.take('instances'));
    expect(orders).toContain(laptop.address);
    expect(orders).toContain(`left out orders 1.0.0 rest://${staging.address}`);
    await laptop.confirm(page.take('calls request'));
    await allowCalls(staging, page.take('calls allow'));
    await laptop.until('syncer instances payments', /127\.0\.0\.1:21\d{3}/);
    expect(await laptop.run('syncer instances orders')).toContain('left out');
    expect(await staging.run('syncer instances')).not.toContain(laptop.address);
  },

  async 'guides/edge-sites.md'(page, add) {
    const hub = await withLab(add('10.0.0.10'));
    const edge = await withLab(add('10.0.0.20'), 'orders');
    await hub.start(page.take(':443'));
    await startSite(edge, 'lab-2');
    await edge.run(page.take('join', { '44DG8-ZR000-…': await invite(hub, page.take('invite')) }));
    await hub.until('syncer instances orders', edge.address);
  },

  async 'guides/several-machines.md'(page, add) {
    const hub = await withLab(add('10.0.0.5'));
    const lab = await withLab(add('10.0.0.7'), 'orders');
    const ops = add('10.0.0.20');
    await startSite(hub, 'hub');
    await ops.run(page.take('none', { '44DG8-ZR000-…': await invite(hub) }));
    const values = { 'sudo ': '', '10.3.0.5': lab.address, '@invitation.txt': await invite(hub) };
    expect(await lab.run(page.take('--managed-by', values))).toContain('ops now manages');
    await ops.until(page.take('sites'), 'lab-3 is in sync');
    expect(await ops.run(page.take('logs'))).toContain('ready');
    await ops.run(page.take('config set'));
    await ops.run(page.take('restart'));
    expect(await lab.run('syncer config show')).toContain('log.level debug');
    expect(await ops.run(page.take('held approve'))).toContain('No removal waits');
  },

  async 'guides/held-removals.md'(page, add) {
    const [beijing, guangzhou] = await twoSites(add, 'beijing', 'guangzhou');
    await register(guangzhou, 'stock');
    await beijing.until('syncer status', 'imported 3');
    await loseData(guangzhou);
    const held = page.take('syncer held');
    // The command only gives up what is missing by then, and the status may doubt the registry before that is known.
    const afterWait = async () => {
      await guangzhou.run('syncer stop-waiting');
      return beijing.run(held);
    };
    await expect.poll(afterWait, { timeout: 120_000, interval: 2_000 }).toMatch('orders');
    const list = await beijing.run(page.take('held list'));
    await beijing.run(page.take('--service orders'));
    const [, id = ''] = /(\S+) \S*payments/.exec(list) ?? [];
    await beijing.run(page.take('approve ID', { ID: id }));
    expect(await beijing.run(page.take('held keep'))).toMatch(/\b1\b/);
    await beijing.until('syncer status', 'imported 1');
  },

  async 'guides/high-availability.md'(page, add) {
    const status = page.take('replicas status');
    const healthy = 'One more machine may fail';
    const first = await withLab(add('10.0.0.10'));
    const stops = [await startSite(first, 'beijing')];
    const codes = codesIn(await first.run(page.take('replicas invite')));
    expect(codes).toHaveLength(2);
    for (const [at, code] of codes.entries()) {
      const machine = add(`10.0.0.${11 + at}`);
      await machine.run(`syncer setup --invitation ${code}`);
      stops.push(async () => {
        await machine.run('syncer stop');
      });
    }
    // It refuses until all checks pass.
    await first.until(page.take('replicas switch'), /./);
    await first.until(status, healthy);
    await Promise.all(stops.map((stop) => stop()));

    const addNew = isolatedNetwork();
    const three = [
      await withLab(addNew('10.0.0.10')),
      addNew('10.0.0.11'),
      addNew('10.0.0.12'),
    ] as const;
    const line = page.take('--mode cluster');
    await Promise.all(
      three.map((machine, at) =>
        machine.start(
          line
            .replace('syncer011', `syncer01${at + 1}`)
            .replaceAll(/(?<=--(?:bind|rpc)-addr )[\d.]+/g, machine.address),
        ),
      ),
    );
    await three[0].until(status, healthy);
  },

  async 'guides/replace-go-syncer.md'(page, add) {
    const here = await withLab(add('10.0.0.10'));
    const there = await withLab(add('10.0.1.10'), 'orders');
    const daemon = page.take('daemon --registry');
    await startSite(there, 'shanghai', '--bind-addr 10.0.1.10:30190');
    const goSyncer = daemon.replace('syncer', shellWord(pathFrom('GO_SYNCER_BIN') ?? ''));
    const stopGoSyncer = await here.start(goSyncer, /start service done/);
    expect(await here.run(page.take('config check'))).toContain(
      'This syncer replaces the Go syncer',
    );
    await stopGoSyncer();
    const stop = await here.start(daemon);
    await here.until('syncer instances orders', there.address);
    await here.run(page.take('config convert'));
    await stop();
    await here.start(page.take('daemon --config'));
    await here.until('syncer status', 'In sync with 1 site');
  },

  // Without the registries. ../import shows that such sites copy the right services.
  async 'guides/replace-sync-tool.md'(page, add) {
    const machine = add('10.0.0.9');
    machine.save('nacos_sync.sql', nacosSyncDump);
    await machine.run(page.take('import'));
    await machine.start(page.take('daemon'));
    await machine.start(page.take('daemon'));
    await machine.run(page.take('join', { CODE: await invite(machine, page.take('invite')) }));
    await machine.until('syncer sites --data-dir sites/syncer-old-data', /\bnew\b/);
  },

  async 'guides/troubleshooting.md'(page, add) {
    const [beijing, shanghai] = await twoSites(add, 'beijing', 'shanghai');
    await serveOrders(shanghai);
    await beijing.until(page.take('why payments'), 'shanghai');
    await beijing.until(page.take('why 10.'), /orders|payments/);
    await loseData(shanghai);
    expect(await shanghai.run(page.take('stop-waiting'))).toContain('The wait has ended');
  },

  async 'guides/pause-or-remove.md'(page, add) {
    const [beijing, shanghai] = await twoSites(add, 'beijing', 'shanghai');
    for (const paused of [/beijing/, /\b(?:all|every)\b/i]) {
      expect(await shanghai.run(page.take('pause'))).toMatch(paused);
      expect(await shanghai.run(page.take('resume'))).toContain('Nothing is paused');
    }
    await shanghai.run(page.take('leave'));
    expect(await beijing.run('syncer status')).toContain('imported 2');
    await beijing.confirm(page.take('retire'));
    await beijing.until('syncer status', 'imported 0');
  },
};
