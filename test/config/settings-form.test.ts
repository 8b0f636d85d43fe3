// The settings page and the daemon's schema fit together: every key has a place, a short label and a suitable field.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { viewConfig, viewValidation } from '../../daemon/api/control/config-view.ts';
import { builtInOptions, fieldOfKey } from '../../daemon/config/fields.ts';
import { configKeys } from '../../daemon/config/keys.ts';
import { driverNames } from '../../daemon/registry/driver-names.ts';
import { flagsByKey } from '../../proto/flags.ts';
import { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { textArguments } from '../../proto/status/health.ts';
import { createTranslator, locales } from '../../proto/text/translate.ts';
import { protections } from '../../renderer/settings/in-force.ts';
import {
  fieldKeyOf,
  fieldsOf,
  helpOf,
  isSetByProgram,
  labelOf,
  places,
} from '../../renderer/settings/layout.ts';
import { problemKeyOf } from '../../renderer/settings/problem.ts';
import { findSettings } from '../../renderer/settings/search.ts';
import { choiceLabel, valueWords } from '../../renderer/settings/value-words.ts';
import { openConfiguration } from '../ui/fake-host/configuration.ts';

const en = createTranslator('en');
const keys = configKeys.map(({ path }) => path).filter((key) => !isSetByProgram(key));

function accessWith(values: Readonly<Record<string, unknown>> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-settings-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const edits = Object.entries(values).map(([key, value]) => ({ key, value }));
  return openConfiguration(folder, '', edits).access;
}

const configWith = (values = {}) => viewConfig(accessWith(values).view());

it('has one place for every key', () => {
  expect(places.map(({ key }) => key).sort()).toEqual(keys.toSorted());
});

it('neither shows nor finds what the program sets', () => {
  const shown = fieldsOf(configWith(), []).map(({ key }) => key);
  expect(shown.filter((key) => key.startsWith('move.'))).toEqual([]);
  expect(findSettings('move.from', en, { isDesktop: true })).toEqual([]);
});

describe.each(locales)('in %s', (locale) => {
  const t = createTranslator(locale);

  it('every key and every option of a built-in driver has a short label', () => {
    const options = driverNames.flatMap((kind) => Object.keys(builtInOptions(kind)));
    const lacking = [...keys, ...options.map((name) => `registry.options.${name}`)].filter(
      (key) => {
        const label = labelOf(key, t);
        return key.endsWith(label) || label.length > 26;
      },
    );
    expect(lacking).toEqual([]);
  });

  it('no description repeats its label', () => {
    const options = driverNames.flatMap(
      (kind) => configWith({ 'registry.kind': kind }).driverOptions,
    );
    expect(options.length).toBeGreaterThan(40);
    const described = [
      ...keys.map((key) => [labelOf(key, t), helpOf(key, t)] as const),
      ...options.map(({ key, about }) => [labelOf(key, t), about[locale] ?? ''] as const),
    ];
    const wordsOf = (text: string): readonly string[] =>
      text.toLowerCase().match(/\p{sc=Han}|\w{3,}/gu) ?? [];
    const repeating = described.filter(([label, help]) => {
      const added = wordsOf(help).filter((word) => !wordsOf(label).includes(word));
      return help.toLowerCase().includes(label.toLowerCase()) || added.length < 4;
    });
    expect(repeating).toEqual([]);
  });

  it('no two keys have the same label', () => {
    expect(new Set(keys.map((key) => labelOf(key, t))).size).toBe(keys.length);
  });

  it('every choice has a name', () => {
    const unnamed = keys.flatMap((key) =>
      fieldOfKey(key)!.choices.filter((choice) => choiceLabel(key, choice, t) === choice),
    );
    expect(unnamed).toEqual([]);
  });
});

it.each([
  ['registry.kind', { choices: [...driverNames, 'none'], open: true }],
  ['rules.absence', { type: 'absence', choices: ['keep', 'drop', 'grace', 'quarantine'] }],
  ['log.level', { choices: ['debug', 'info', 'warn', 'error'], open: false }],
  ['guard.share', { type: 'number', unit: 'share', defaultJson: '0.2' }],
  ['guard.windowSeconds', { unit: 's' }],
  ['tls.ca', { type: 'file', defaultJson: undefined }],
  ['cluster.etcdBinary', { type: 'file' }],
  ['dataDir', { type: 'directory' }],
  ['notify.urls', { type: 'list', secret: true }],
])('takes the field of %s from the schema', (key, field) => {
  expect(fieldOfKey(key)).toMatchObject(field);
});

it('gives each option of the driver a field, until another kind is chosen', () => {
  const config = configWith({
    'registry.kind': 'kubernetes',
    'registry.options': { address: 'pod' },
  });
  const fields = fieldsOf(config, []);
  const option = (name: string) => fields.find(({ key }) => key === `registry.options.${name}`);
  expect(option('address')).toMatchObject({
    valueJson: '"pod"',
    source: expect.stringContaining('syncer.yaml') as string,
  });
  expect(option('export')).toMatchObject({ valueJson: '"all"', source: 'default' });
  expect(option('kubeconfig')?.field?.type).toBe('file');
  const optionKeys = (all: typeof fields) =>
    all.map(({ key }) => key).filter((key) => key.startsWith('registry.options'));
  expect(optionKeys(fields)).not.toContain('registry.options');
  expect(optionKeys(fieldsOf(config, ['registry.kind']))).toEqual(['registry.options']);
});

it('shows a problem with an item at the field of its list', () => {
  const { entries } = configWith();
  const value = ['10.0.0.1:30190', 'no address'];
  const { problems } = viewValidation(accessWith().validate([{ key: 'gossip.join', value }]));
  const fields = [...problems.map(problemKeyOf), 'cluster.etcdTls.ca', 'nodes'].map((key) =>
    fieldKeyOf(key, entries),
  );
  expect(fields).toEqual(['gossip.join', 'cluster.etcdTls.ca', undefined]);
});

it.each([
  ['guard.share', 0.35, '35 %'],
  ['log.file', true, 'On'],
  ['registry.kind', 'zookeeper', 'ZooKeeper'],
  ['rules.absence', 'quarantine 1h', 'Mark its copies out of service, and remove them after 1 h'],
  ['gossip.join', [], 'Not set'],
  ['notify.urls', ['https://chat.example.com/secret'], '(hidden)'],
  ['registry.credentials.password', 'secret', '(hidden)'],
])('reviews %s in words', (key, value, words) => {
  const entry = configWith().entries.find((each) => each.key === key)!;
  expect(valueWords(entry, JSON.stringify(value), en)).toBe(words);
});

it('finds settings by label, key or help, the best first', () => {
  const find = (text: string, isDesktop = true, t = en) =>
    findSettings(text, t, { isDesktop }).map(({ route }) => route.query.key ?? route.query.section);
  expect(find('LOG level')[0]).toBe('log.level');
  expect(find('guard.share')).toEqual(['guard.share']);
  expect(find('failover')).toEqual(['registry.addresses']);
  expect(find('站点名称', true, createTranslator('zh-CN'))).toEqual(['clusterName']);
  expect([find('in the tray'), find('in the tray', false), find(' ')]).toEqual([
    ['desktop'],
    [],
    [],
  ]);
});

it.each(locales)('finds each setting first by its flag, however that is typed, in %s', (locale) => {
  const t = createTranslator(locale);
  const first = (text: string) => findSettings(text, t, { isDesktop: true })[0]?.route.query.key;
  for (const [key, { names: flags }] of Object.entries(flagsByKey)) {
    const texts = flags.flatMap((flag) => [
      flag,
      flag.replaceAll('-', ' '),
      `--${flag}`,
      `--${flag}=1`,
      `--${flag} a`,
    ]);
    for (const text of texts) expect(first(text), text).toBe(key);
  }
  expect(['cluster mode', 'SYNCER_SC_ADDR', '--join', '--sc-ad'].map(first)).toEqual([
    'mode',
    'registry.addresses',
    'gossip.join',
    'registry.addresses',
  ]);
});

it('says what protects the site, and nothing that the daemon does not report', () => {
  const said = (securityMode?: string, values = {}) => {
    const registry = { address: 'https://registry.example.com' };
    const state =
      securityMode === undefined
        ? undefined
        : State.fromPartial({ pool: { standing: securityMode }, registry });
    return protections(state, configWith(values))
      .map(({ subject, tone }) => `${subject} ${tone}`)
      .join();
  };
  expect(said('closed')).toBe('sites good,gossip good,registry good,secrets off');
  expect(said('open', { 'registry.tls.verify': false })).toBe(
    'sites warn,gossip warn,registry warn,secrets off',
  );
  expect(said('own', { 'gossip.keys': [btoa('sixteen bytes ok')] })).toContain(
    'sites good,gossip good',
  );
  const conditions = [
    { code: 'config-restart', text: { arguments: textArguments({ keys: 'node, gossip.keys' }) } },
  ];
  const waiting = State.fromPartial({ pool: { standing: 'open' }, summary: { conditions } });
  expect(protections(waiting, configWith())[1]).toMatchObject({
    subject: 'gossip',
    tone: 'unknown',
  });
  expect(said()).toBe('sites unknown,registry unknown,secrets off');
});
