import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
import { ConfigField } from '../../proto/gen/syncer/control/v1/settings.ts';
import { fromText, kindOf, toText } from './keys.ts';
import { valueWords } from './value-words.ts';
import { isPreset } from '../../proto/setup/presets.ts';
import { createTranslator } from '../../proto/text/translate.ts';

const of = (type: string, unit = '') => ConfigField.create({ type, unit });
const guessed = (key: string, value: unknown) =>
  kindOf(ConfigEntry.create({ key, valueJson: JSON.stringify(value) }));

describe('a key of the configuration as a field', () => {
  it.each([
    ['registry.tls.verify', true, 'boolean', false],
    ['guard.share', 0.2, 'number', false],
    ['gossip.join', [], 'list', false],
    ['peers.static', [{ cluster: 'a' }], 'structure', false],
    ['objectives', {}, 'structure', false],
    ['gossip.keys', [], 'list', true],
    ['notify.urls', '(hidden)', 'text', true],
    ['registry.credentials.password', null, 'text', true],
    ['registry.tls.key', null, 'text', false],
  ])('%s follows its value if the daemon describes no field', (key, value, type, secret) => {
    expect(guessed(key, value)).toMatchObject({ type, secret });
  });

  it('is set by somebody, or not', () => {
    const sources = ['default', 'derived', '--node', 'syncer.yaml:3'];
    expect(sources.map((source) => isPreset({ source }))).toEqual([true, true, false, false]);
  });

  it('shows a value so that reading it back gives the same', () => {
    const word = fc.stringMatching(/^[a-z0-9.:/-]{1,20}$/);
    const share = fc.integer({ min: 0, max: 10_000 }).map((parts) => parts / 10_000);
    fc.assert(
      fc.property(
        fc.oneof(
          fc.tuple(fc.constant(of('text')), word),
          fc.tuple(fc.constant(of('list')), fc.array(word)),
          fc.tuple(fc.constant(of('number')), fc.integer()),
          fc.tuple(fc.constant(of('number', 'share')), share),
          fc.tuple(fc.constant(of('boolean')), fc.boolean()),
          fc.tuple(
            fc.constant(of('structure')),
            fc.array(fc.dictionary(word, word), { minLength: 1 }),
          ),
        ),
        ([field, value]) => {
          const valueJson = JSON.stringify(value);
          expect(fromText(field, toText(field, valueJson))).toEqual({ valueJson });
        },
      ),
    );
  });

  it('shows a share in percent', () => {
    const share = of('number', 'share');
    expect(toText(share, '0.07')).toBe('7');
    expect(fromText(share, '35 %')).toEqual({ valueJson: '0.35' });
    for (const text of ['101', '-1', '%'])
      expect(fromText(share, text)).toEqual({ unreadable: true });
  });

  it('takes YAML as the manual has it, with the names around it', () => {
    const site = '- cluster: wuhan\n  address: b';
    const valueJson = '[{"cluster":"wuhan","address":"b"}]';
    const pasted = `peers:\n  static:\n    ${site.replace('\n', '\n    ')}\n`;
    for (const text of [site, pasted, valueJson]) {
      expect(fromText(of('structure'), text, 'peers.static')).toEqual({ valueJson });
    }
  });

  it('keeps a version as it was typed', () => {
    const valueJson = '[{"match":{"version":"1.10"},"reserve":2}]';
    const text = '- { match: { version: 1.10 }, reserve: 2 }';
    expect(fromText(of('structure'), text)).toEqual({ valueJson });
  });

  it('never shows a secret, and takes an emptied text as the default', () => {
    expect(toText(of('text'), '"(hidden)"')).toBe('');
    expect(fromText(of('text'), '  ')).toEqual({ valueJson: undefined });
    expect(fromText(of('structure'), '[{')).toEqual({ unreadable: true });
    expect(fromText(of('structure'), 'exclude')).toEqual({ unreadable: true });
    expect(fromText(of('number'), 'many')).toEqual({ unreadable: true });
    // As a Chinese keyboard gives them.
    expect(fromText(of('list'), 'a:1，b:2')).toEqual({ valueJson: '["a:1","b:2"]' });
    expect(fromText(of('number'), '０。５')).toEqual({ valueJson: '0.5' });
  });
});

it.each([
  ['guard.count', '', '1,000', '1000'],
  ['guard.count', '', '1 000', '1000'],
  ['guard.windowSeconds', 's', '2m', '120'],
  ['guard.windowSeconds', 's', '10 分钟', '600'],
  ['registry.pollMinMs', 'ms', '1.5s', '1500'],
  ['registry.options.requestTimeoutMs', 'ms', '10 s', '10000'],
  ['log.fileMaxMb', 'MB', '1 GB', '1024'],
  ['guard.share', 'share', '20 percent', '0.2'],
  ['guard.share', 'share', '２０％', '0.2'],
  ['guard.share', 'share', '0,5', '0.005'],
  ['guard.share', 'share', '1,5', undefined],
  ['guard.count', '', '1,5', undefined],
  ['guard.count', '', '2m', undefined],
])('reads a number as a file does: %s (%s) of “%s”', (key, unit, text, valueJson) => {
  const meaning = valueJson === undefined ? { unreadable: true } : { valueJson };
  expect(fromText(of('number', unit), text, key)).toEqual(meaning);
});

it.each([
  ['keep', 'Keep its copies'],
  ['quarantine', 'Mark its copies out of service'],
  ['grace 90s', 'Remove its copies after 90 s'],
  ['Grace 1h30m', 'Remove its copies after 90 min'],
  ['grace 1.5 hours', 'Remove its copies after 90 min'],
  ['grace 10 分钟', 'Remove its copies after 10 min'],
])('reads the policy “%s”', (text, words) => {
  const entry = ConfigEntry.create({ key: 'rules.absence', field: of('absence') });
  const valueJson = JSON.stringify(text);
  expect(fromText(of('absence'), text)).toEqual({ valueJson });
  expect(valueWords(entry, valueJson, createTranslator('en'))).toBe(words);
});

it.each(['grace', 'grace 1,5', 'grace 1,5h', 'grace 10', 'quarantine -5m'])(
  'guesses no duration for “%s”',
  (text) => expect(fromText(of('absence'), text)).toEqual({ unreadable: true }),
);
