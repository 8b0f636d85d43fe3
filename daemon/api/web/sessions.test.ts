import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { blockWrites } from '../../../proto/system/replace-file.fixture.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { createSessions } from './sessions.ts';

it('keeps a session over a restart until it expires, without its secret in the file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-sessions-'));
  try {
    const file = join(folder, 'page-sessions.json');
    const clock = new VirtualClock();
    const visitor = { person: { name: 'li', via: 'local', role: 'viewer' }, sinceMs: 0 };
    const first = createSessions(clock, () => true, folder);
    const { secret = '', validityMs = 0 } = first.open(first.makeLink(visitor).secret) ?? {};
    const name = first.find(secret)?.name;
    expect(name).toBeDefined();
    expect(readFileSync(file, 'utf8')).not.toContain(secret);
    const [kept = ''] = Object.keys(JSON.parse(readFileSync(file, 'utf8')) as object);
    const restarted = createSessions(clock, () => true, folder);
    expect(restarted.find(secret)).toMatchObject({ name, person: visitor.person });
    expect(restarted.find(kept)).toBeUndefined();
    clock.advance(validityMs);
    expect(createSessions(clock, () => true, folder).find(secret)).toBeUndefined();
  } finally {
    rmSync(folder, { recursive: true });
  }
});

function storedSession() {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-sessions-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'page-sessions.json');
  const restart = () => createSessions(new VirtualClock(), () => true, folder);
  const visitor = { person: { name: 'li', via: 'sign-in', role: 'viewer' }, sinceMs: 0 };
  return { file, restart, secret: restart().begin(visitor, 'the.id.token').secret };
}

it('keeps the ID token for the sign-out, encrypted', () => {
  const { file, restart, secret } = storedSession();
  expect(readFileSync(file, 'utf8')).not.toContain('the.id.token');
  expect(restart().end(secret)).toBe('the.id.token');
});

it('does not bring a session back whose end could not be written', () => {
  const { file, restart, secret } = storedSession();
  blockWrites(file);
  restart().end(secret);
  expect(restart().find(secret)).toBeUndefined();
});

it('takes a link a second time only if it is reusable', () => {
  const sessions = createSessions(new VirtualClock(), () => true);
  const visitor = { person: { name: 'li', via: 'local', role: 'viewer' }, sinceMs: 0 };
  const opens = ({ secret }: { secret: string }) =>
    [1, 2].map(() => sessions.open(secret) !== undefined);
  expect(opens(sessions.makeLink(visitor))).toEqual([true, false]);
  expect(opens(sessions.makeLink(visitor, true))).toEqual([true, true]);
});

it('extends neither a link nor a stored session when the clock is set back', () => {
  const clock = new VirtualClock();
  const sessions = createSessions(clock, () => true);
  const link = sessions.makeLink({
    person: { name: 'li', via: 'local', role: 'viewer' },
    sinceMs: 0,
  });
  clock.jumpWallClock(-3_600_000);
  clock.advance(300_000);
  expect(sessions.open(link.secret)).toBeUndefined();
  const { file, secret } = storedSession();
  expect(createSessions(clock, () => true, dirname(file)).find(secret)).toBeUndefined();
});
