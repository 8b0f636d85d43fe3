import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { SyncerError } from '../../../proto/errors.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Tokens } from './tokens.ts';

let folder: string;
let file: string;
let clock: VirtualClock;
const by = { name: 'li', via: 'local', role: 'administrator' };
const dayMs = 86_400_000;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'syncer-tokens-'));
  file = join(folder, 'tokens.json');
  clock = new VirtualClock();
});
afterEach(() => rmSync(folder, { recursive: true }));

const open = (at = folder): Tokens => new Tokens(at, clock, silentLogger);

function codeOf(run: () => unknown): string {
  try {
    run();
    return 'no error';
  } catch (error) {
    return error instanceof SyncerError ? error.code : String(error);
  }
}

it('a token works until its end, even after a restart, and its file contains no secret', () => {
  const { secret } = open().create({ name: 'grafana', role: 'viewer', forMs: dayMs, by });
  const kept = readFileSync(file, 'utf8');
  expect(kept).not.toContain(secret.slice(7));
  if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600);
  const restarted = open();
  const id = restarted.idOf(secret) ?? '';
  expect(restarted.get(id)).toMatchObject({ name: 'grafana', role: 'viewer', by });
  expect(restarted.idOf(id)).toBeUndefined();
  clock.advance(dayMs);
  expect(restarted.idOf(secret)).toBeUndefined();
  expect(restarted.all[0]?.name).toBe('grafana');
});

it('a withdrawn token is gone at once, and stays gone', () => {
  const changed = vi.fn();
  const tokens = open();
  const { secret } = tokens.create({ name: 'grafana', role: 'viewer', forMs: undefined, by });
  tokens.onChange(changed);
  const id = tokens.idOf(secret) ?? '';
  tokens.withdraw('grafana');
  expect(tokens.get(id)).toBeUndefined();
  expect(changed).toHaveBeenCalledOnce();
  expect(open().idOf(secret)).toBeUndefined();
  expect(codeOf(() => tokens.withdraw('grafana'))).toBe('token.unknown');
});

it('syncers of one site end with the same tokens, and none brings a withdrawn one back', () => {
  const folders = ['here', 'there', 'away'].map((name) => mkdtempSync(join(folder, name)));
  const [here, there, away] = folders.map((one) => open(one));
  if (here === undefined || there === undefined || away === undefined) throw new Error('three');
  const request = { role: 'viewer', forMs: undefined, by };
  const { secret } = here.create({ name: 'grafana', ...request });
  const other = there.create({ name: 'night shift', ...request });
  const share = (...among: readonly Tokens[]): void => {
    for (const from of among) for (const to of among) to.learn(from.list);
  };
  share(here, there, away);
  const changed = vi.fn();
  there.onChange(changed);
  for (const one of [here, there, away]) {
    expect([secret, other.secret].map((text) => one.idOf(text) !== undefined)).toEqual([
      true,
      true,
    ]);
    expect(one.list).toBe(here.list);
  }
  here.withdraw('grafana');
  share(here, there);
  expect(changed).toHaveBeenCalledOnce();
  share(there, away, here);
  for (const one of [here, there, away, open(folders[0])]) {
    expect(one.idOf(secret)).toBeUndefined();
    expect(one.idOf(other.secret)).toBeDefined();
  }
  away.learn('{"format":2}');
  away.learn('nonsense');
  expect(away.list).toBe(here.list);
});

it('a name is taken as long as its token is valid', () => {
  const tokens = open();
  const request = { name: 'night shift', role: 'operator', forMs: dayMs, by };
  tokens.create(request);
  expect(codeOf(() => tokens.create(request))).toBe('token.exists');
  clock.advance(dayMs);
  tokens.create(request);
  expect(tokens.all).toHaveLength(1);
});

it.each([
  ['a name with a line end', { name: 'a\nb' }],
  ['no name', { name: '' }],
  ['an unknown role', { role: 'root' }],
  ['a time without length', { forMs: Number.NaN }],
])('%s is refused', (_, part) => {
  const request = { name: 'a', role: 'viewer', forMs: dayMs, by, ...part };
  expect(codeOf(() => open().create(request))).toBe('request.wrong-argument');
});

it('a damaged file is set aside and lets nobody in; one of a newer version is left alone', () => {
  writeFileSync(file, '{"format":1,"tokens":[{"hash":');
  expect(open().all).toEqual([]);
  expect(readdirSync(folder).join()).toMatch(/^revoked-keys\.json,tokens\.json\.broken-/);
  writeFileSync(file, '{"format":2,"tokens":[]}');
  expect(codeOf(open)).toBe('store.newer-version');
});

it('keeps a grant apart from a token of its name, and shares it and its end with a replica', () => {
  const [tokens, replica] = [open(), open(mkdtempSync(join(folder, 'replica-')))];
  expect(tokens.list).not.toContain('managers');
  const grant = { name: 'ops', key: 'k1', role: 'administrator', createdMs: 1, by } as const;
  tokens.grant(grant, []);
  tokens.create({ name: 'ops', role: 'viewer', forMs: undefined, by });
  tokens.withdraw('ops');
  expect([open().all, open().grants]).toEqual([[], [grant]]);

  replica.learn(tokens.list);
  const outdated = replica.list;
  tokens.grant({ ...grant, role: 'viewer' }, tokens.grants);
  replica.learn(tokens.list);
  expect(replica.grants).toEqual([{ ...grant, role: 'viewer' }]);
  tokens.revoke('ops', tokens.grants);
  tokens.learn(outdated);
  expect(open().grants).toEqual([]);
});

it('keeps a revoked upgrade key through any number of withdrawals, and shares it', () => {
  const tokens = open();
  tokens.revokeKey('ed25519:A');
  const withdrawn = Array.from({ length: 10_001 }, (_, at) => ({ hash: String(at) }));
  tokens.learn(JSON.stringify({ format: 1, tokens: [], withdrawn }));
  expect(open().revokedKeys).toEqual(['ed25519:A']);
  const replica = open(mkdtempSync(join(folder, 'replica-')));
  replica.learn(tokens.list);
  expect(replica.revokedKeys).toEqual(['ed25519:A']);
});
