import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createConfigAccess } from '../../config/live/access.ts';
import { applyEdits } from '../../config/live/edit.ts';
import { loadConfig } from '../../config/load.ts';
import { defaultRuleValues } from '../../config/rule-values.ts';
import {
  adoptSettings,
  identityEdits,
  ruleEdits,
  ruleSettingsOf,
  siteSettingsOf,
  withoutSecrets,
  withRulesInForce,
} from './site-settings.ts';

function folder(): string {
  const made = mkdtempSync(path.join(tmpdir(), 'site-settings-'));
  onTestFinished(() => rmSync(made, { recursive: true }));
  return made;
}

function machine(settings: object, flags: Readonly<Record<string, string>> = {}) {
  const dataDir = path.join(folder(), 'data');
  mkdirSync(dataDir);
  const file = `${dataDir}.yaml`;
  writeFileSync(file, JSON.stringify(settings));
  const input = {
    flags: { config: file, dataDir, ...flags },
    environment: {},
    readFile: (name: string) => readFileSync(name, 'utf8'),
    machine: { hostname: 'host', stateRoot: dataDir },
  };
  const loaded = loadConfig(input);
  const access = createConfigAccess({
    load: loadConfig,
    input,
    loaded,
    onApplied: () => undefined,
  });
  return {
    dataDir,
    access,
    values: () => access.view().values,
    config: () => loadConfig(input).config!,
  };
}

type Machine = ReturnType<typeof machine>;

async function join(first: Machine, second: Machine): Promise<void> {
  const settings = siteSettingsOf(first.values(), first.config());
  const adoption = { settings, inviterHost: '10.0.0.11', dataDir: second.dataDir };
  await applyEdits(second.access, [
    ...identityEdits('beijing', second.values()),
    ...adoptSettings(adoption, second.values()),
  ]);
}

const exclusion = { match: { service: 'payments' }, action: 'exclude' };

it('gives a new machine what belongs to the site, with secrets and files, and nothing of the machine', async () => {
  const ca = path.join(folder(), 'ca.pem');
  writeFileSync(ca, 'the certificate');
  const first = machine({
    node: 'first',
    gossip: { bind: '10.0.0.11:1', profile: 'wan' },
    registry: {
      addresses: ['https://10.0.0.5:30100'],
      tenants: ['bank/main'],
      credentials: { account: 'root', password: '0123' },
      tls: { ca },
    },
    rules: { export: [exclusion] },
    peers: { static: [{ cluster: 'edge', address: '10.1.0.1:30191' }] },
    notify: { urls: ['https://hooks.example/secret'] },
  });
  const second = machine({ node: 'second', canary: { everySeconds: 5 } });
  await join(first, second);

  const [wanted, got] = [first.config(), second.config()];
  expect(readFileSync(got.registry.tls.ca!, 'utf8')).toBe('the certificate');
  expect({ ...got.registry, tls: {} }).toEqual({ ...wanted.registry, tls: {} });
  for (const key of ['rules', 'peers', 'notify', 'canary'] as const) {
    expect(got[key]).toEqual(wanted[key]);
  }
  expect(got).toMatchObject({ mode: 'cluster', clusterName: 'beijing', node: 'second' });
  expect(got.gossip).toMatchObject({ bind: { port: 30_190 }, profile: 'wan' });
});

it('reaches a registry on the loopback address of the inviter at the inviter', async () => {
  const second = machine({});
  await join(machine({}), second);
  expect(second.config().registry.addresses).toEqual(['http://10.0.0.11:30100']);
});

it('keeps an address that a flag sets, and refuses a flag that names another site', async () => {
  const second = machine({}, { scAddr: 'http://10.0.0.6:30100', clusterName: 'beijing' });
  await join(machine({}), second);
  expect(second.config().registry.addresses).toEqual(['http://10.0.0.6:30100']);
  await expect(join(machine({}), machine({}, { clusterName: 'other' }))).rejects.toThrow(
    /clusterName/,
  );
});

it('hands over only the rules that differ, also those that were deleted', () => {
  const first = machine({ guard: { count: 7 } });
  const second = machine({ guard: { count: 7 }, rules: { export: [exclusion] } });
  expect(ruleEdits(ruleSettingsOf(first.values()), second.values())).toEqual([
    { key: 'rules.export', value: [] },
  ]);
});

it('sends the rules in force, not those in the file that wait for a person', () => {
  const first = machine({ rules: { import: [{ match: {}, action: 'exclude' }] } });
  const values = withRulesInForce(first.values(), defaultRuleValues);
  for (const sent of [ruleSettingsOf(values), siteSettingsOf(values, first.config())]) {
    expect(sent).toContainEqual({ key: 'rules.import', valueJson: '[]' });
  }
});

it('gives a machine that a manager has invited valid settings without any secret', async () => {
  const pem = path.join(folder(), 'all.pem');
  const block = (name: string, body: string) =>
    `-----BEGIN ${name}-----\n${body}\n-----END ${name}-----\n`;
  writeFileSync(pem, block('CERTIFICATE', 'public') + block('PRIVATE KEY', 'hunter22'));
  const first = machine({
    registry: {
      tls: { ca: pem, cert: pem, key: pem },
      credentials: { account: 'root', password: 'hunter22' },
      options: { auditMs: 70_000, etcdUser: 'root', etcdPassword: 'hunter22' },
    },
    notify: { urls: ['https://hooks.test/hunter22'], secret: 'hunter22' },
  });
  const sent = withoutSecrets(siteSettingsOf(first.values(), first.config()), first.values());
  expect(JSON.stringify(sent)).not.toContain('hunter22');
  const second = machine({ notify: { secret: 'its own' } });
  const adoption = { ...sent, inviterHost: '10.0.0.11', dataDir: second.dataDir };
  await applyEdits(second.access, adoptSettings(adoption, second.values()));
  const { registry, notify } = second.config();
  expect([registry.options.auditMs, notify.secret]).toEqual([70_000, 'its own']);
  expect(readFileSync(registry.tls.ca!, 'utf8')).toBe(block('CERTIFICATE', 'public'));
});
