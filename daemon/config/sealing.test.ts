import { randomBytes } from 'node:crypto';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createSealing, isSealed, opened, sealed } from './sealing.ts';
import { loadConfig } from './load.ts';

const sealing = createSealing(randomBytes(32));

describe('a sealed secret', () => {
  it('is opened by its key alone, and each time another text', () => {
    fc.assert(
      fc.property(fc.string(), (text) => {
        const secret = `${text}密钥`;
        const hidden = sealing.seal(secret);
        expect(sealing.open(hidden)).toBe(secret);
        expect(sealing.seal(secret)).not.toBe(hidden);
        expect(createSealing(randomBytes(32)).open(hidden)).toBeUndefined();
      }),
      { numRuns: 50 },
    );
  });

  it('that was damaged, or is none, is not opened and does no harm', () => {
    fc.assert(
      fc.property(fc.string(), (text) => {
        expect(sealing.open(`sealed:${text}`)).toBeUndefined();
      }),
    );
  });

  it('may stand in a list or among the options of a driver', () => {
    for (const value of ['one', ['one', 'two'], { password: 'one', port: 5 }]) {
      const hidden = sealed(value, sealing);
      expect(isSealed(hidden)).toBe(true);
      expect(sealed(hidden, sealing)).toEqual(hidden);
      expect(opened(hidden, sealing)).toEqual(value);
      expect(opened(hidden, undefined)).toEqual(hidden);
    }
  });
});

it('seals the secrets inside the receivers of notifications', () => {
  const receivers = [{ url: 'https://x.test/hunter2', headers: { 'x-key': 'hunter2' } }];
  const hidden = sealed(receivers, sealing);
  expect(JSON.stringify(hidden)).not.toContain('hunter2');
  expect(opened(hidden, sealing)).toEqual(receivers);
});

describe('a configuration with sealed secrets', () => {
  const key = randomBytes(32).toString('base64');
  const text = [
    'registry:',
    '  credentials:',
    '    account: syncer',
    `    password: ${sealing.seal('hunter2')}`,
    'gossip:',
    `  keys: ['${sealing.seal(key)}']`,
  ].join('\n');
  const load = (more: object, environment = {}) =>
    loadConfig({
      flags: { config: 'syncer.yaml' },
      environment,
      readFile: () => text,
      machine: { hostname: 'host', stateRoot: '/state' },
      ...more,
    });

  it('is read with the key, and its secrets are shown to nobody', () => {
    const { config, entries } = load({ sealing });
    expect(config?.registry.credentials.password).toBe('hunter2');
    expect(config?.gossip.keys).toEqual([key]);
    expect(JSON.stringify(entries)).not.toContain('hunter2');
  });

  it.each([
    ['no key', {}],
    ['another key', { sealing: createSealing(randomBytes(32)) }],
  ])('says with %s which ones cannot be opened, and what else gives them', (_, more) => {
    const { config, problems } = load(more);
    expect(config).toBeUndefined();
    expect(problems).toEqual([
      {
        code: 'config.sealed',
        parameters: {
          key: 'registry.credentials.password',
          source: 'syncer.yaml:4',
          variable: 'SYNCER_REGISTRY_CREDENTIALS_PASSWORD',
        },
      },
      {
        code: 'config.sealed',
        parameters: { key: 'gossip.keys', source: 'syncer.yaml:6', variable: 'SYNCER_ENCRYPT' },
      },
    ]);
  });

  it('needs no key for a secret that the environment gives', () => {
    const environment = {
      SYNCER_ENCRYPT: key,
      SYNCER_REGISTRY_CREDENTIALS_PASSWORD: 'hunter2',
    };
    expect(load({}, environment).problems).toEqual([]);
  });
});
