// The whitelist of a service at a real ServiceCenter 1.x, seen from another one and from a lab, which has no such lists.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startApplications } from '../../support/application.ts';
import { startDaemon, type DaemonOptions } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { registryUnavailable, startRegistry, type RegistryKind } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { get, send } from '../kinds/fields/pair.ts';

const missing = registryUnavailable('servicecenter');
const patiently = { timeout: 120_000, interval: 250 };

async function startSite(kind: RegistryKind) {
  const registry = await startRegistry(kind);
  const applications = startApplications(registry.url);
  const dataDir = await mkdtemp(path.join(tmpdir(), 'syncer-lists-'));
  onTestFinished(async () => {
    applications.stop();
    await registry.close();
    await rm(dataDir, { recursive: true, force: true });
  });
  const base = `${registry.url}/v4/default/registry`;
  const consumers = new Map<string, string>();
  for (const serviceName of ['hr', 'shop']) {
    consumers.set(serviceName, await applications.service({ serviceName }));
  }
  /** Returns the consumers that get an instance of payroll. */
  const finders = async (): Promise<readonly string[]> => {
    const found = [];
    for (const [name, id] of consumers) {
      const url = `${base}/instances?appId=default&serviceName=payroll&version=0%2B`;
      const answer = await fetch(url, { headers: { 'x-consumerid': id } });
      if ((await answer.text()).includes('payroll.invalid')) found.push(name);
    }
    return found;
  };
  const ask = async (...words: string[]) => (await askSyncer(dataDir, words)).out;
  const start = async (cluster: string, more: Partial<DaemonOptions>) => {
    const daemon = await startDaemon({ cluster, registries: [registry.url], dataDir, ...more });
    onTestFinished(async () => {
      await daemon.stop('SIGKILL');
    });
    return daemon;
  };
  return { start, base, applications, dataDir, finders, ask };
}

it.skipIf(missing !== undefined)(
  `copies an access list where it works, and elsewhere waits for a rule${skipNote(missing)}`,
  { timeout: 600_000 },
  async () => {
    const [home, other, lab] = await Promise.all([
      startSite('servicecenter'),
      startSite('servicecenter'),
      startSite('lab'),
    ]);
    const payroll = await home.applications.service({ serviceName: 'payroll' });
    const rules = `${home.base}/microservices/${payroll}/rules`;
    const setList = (ruleType: string) =>
      send('POST', rules, { rules: [{ ruleType, attribute: 'ServiceName', pattern: '^hr$' }] });
    const removeList = async () => {
      const { rules: list } = await get<{ rules: { ruleId: string }[] }>(`${rules}?noCache=1`);
      await send('DELETE', `${rules}/${list[0]!.ruleId}`, {});
    };
    await setList('WHITE');
    await home.applications.instance(payroll, { endpoints: ['rest://payroll.invalid:80'] });
    const config = path.join(home.dataDir, 'home.yaml');
    await writeFile(config, '{}\n');
    const first = await home.start('home', { flags: ['--config', config] });
    const join = [first.gossip];
    await Promise.all([other.start('other', { join }), lab.start('lab', { join })]);

    await expect.poll(other.finders, patiently).toEqual(['hr']);
    await expect
      .poll(() => lab.ask('why', 'payroll', '--json'), patiently)
      .toContain('unexported-there');
    expect(await lab.ask('instances', 'payroll', '--json')).not.toContain('payroll.invalid');
    expect(await lab.finders()).toEqual([]);
    expect(await home.ask('diff', '--json')).toContain('It has a blacklist or whitelist');

    await writeFile(
      config,
      'rules: { export: [{ match: { service: payroll }, action: include }] }\n',
    );
    await expect.poll(lab.finders, patiently).toEqual(['hr', 'shop']);
    await expect.poll(() => lab.ask('diff', '--json'), patiently).toContain('blacklist/whitelist');
    expect(await other.finders()).toEqual(['hr']);

    await removeList();
    await setList('BLACK');
    await expect.poll(other.finders, patiently).toEqual(['shop']);
    await removeList();
    await expect.poll(other.finders, patiently).toEqual(['hr', 'shop']);
  },
);
