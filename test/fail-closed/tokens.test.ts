import { expect, it } from 'vitest';
import { Managers } from '../../daemon/api/control/fleet/managers.ts';
import { compareTokens } from '../../daemon/mesh/trust/shared-tokens.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { backUp, damage, empty, lose } from './disk.ts';
import { blockWrites } from '../../proto/system/replace-file.fixture.ts';
import { closedPool, hourMs, Machine, outcomeOf } from './machine.ts';
import { row } from './table.ts';

const by = { name: 'root', via: 'socket', role: 'administrator' };
const create = ({ tokens }: Machine, name: string, forMs?: number): string =>
  tokens.create({ name, role: 'viewer', forMs, by }).secret;
const accepts = ({ tokens }: Machine, secret: string): boolean => tokens.idOf(secret) !== undefined;
const share = ({ pool, tokens }: Machine, { address }: Machine): Promise<void> =>
  compareTokens(pool, tokens, { address: address.rpc, timeoutMs: 30_000 }, silentLogger);

const noneWorks = (accident: (machine: Machine) => void) => async () => {
  const a = await new Machine('a').start();
  const secret = create(a, 'script');
  accident(a);
  expect(accepts(await a.start(), secret)).toBe(false);
};

/** Returns two replicas that know a token, and its secret. */
async function replicas(): Promise<readonly [Machine, Machine, string]> {
  const [first, second] = await closedPool('a', 'a');
  const secret = create(first, 'script');
  await share(first, second);
  expect(accepts(second, secret)).toBe(true);
  return [first, second, secret];
}

row('tokens', {
  'kill -9': [
    'tokens and withdrawals are kept',
    async () => {
      const a = await new Machine('a').start();
      const secrets = [create(a, 'kept'), create(a, 'withdrawn')];
      a.tokens.withdraw('withdrawn');
      await a.start();
      expect(secrets.map((secret) => accepts(a, secret))).toEqual([true, false]);
    },
  ],
  'full disk': [
    'none is made; a withdrawal holds at once, is reported as not stored, and is stored when there is space',
    async () => {
      const a = await new Machine('a').start();
      const secret = create(a, 'script');
      const free = blockWrites(a.file('tokens.json'));
      expect(await outcomeOf(() => create(a, 'new'))).toBe('store.unwritable');
      expect(await outcomeOf(() => a.tokens.withdraw('script'))).toBe('store.not-durable');
      expect([accepts(a, secret), a.tokens.all]).toEqual([false, []]);
      free();
      a.tokens.retryWrites();
      expect((await a.clone()).tokens.all).toEqual([]);
      expect(await outcomeOf(() => a.tokens.withdraw('script'))).toBe('ok');
    },
  ],
  'empty file': ['none works', noneWorks((a) => empty(a.file('tokens.json')))],
  'damaged file': ['none works', noneWorks((a) => damage(a.file('tokens.json')))],
  'lost directory': ['none works', noneWorks((a) => lose(a.dataDir))],
  'restored backup': [
    'each is suspended, until another replica or an operator confirms it',
    async () => {
      const [first, second, secret] = await replicas();
      const kept = create(second, 'kept');
      const restore = backUp(second.dataDir);
      first.tokens.withdraw('script');
      await share(first, second);
      const accepted = (): boolean[] => [accepts(second, secret), accepts(second, kept)];
      restore();
      await second.start();
      expect(accepted()).toEqual([false, true]);
      first.kill();
      restore();
      await (await second.start()).start();
      expect(accepted()).toEqual([false, false]);
      expect(second.suspension.view()?.tokens).toEqual(['kept (viewer)', 'script (viewer)']);
      second.tokens.withdraw('script');
      second.suspension.confirm();
      await second.start();
      expect(accepted()).toEqual([false, true]);
      expect(second.suspension.view()).toBeUndefined();
    },
  ],
  clone: [
    'once confirmed, it has the tokens that were valid when it was made',
    async () => {
      const a = await new Machine('a').start();
      const secrets = [create(a, 'kept'), create(a, 'withdrawn')];
      a.tokens.withdraw('withdrawn');
      const clone = await a.clone();
      clone.suspension.confirm();
      secrets.push(create(a, 'later'));
      expect(secrets.map((secret) => accepts(clone, secret))).toEqual([true, false, false]);
    },
  ],
  'network split': [
    'a withdrawal wins at the first contact, even at a replica whose disk is full',
    async () => {
      const [first, second, secret] = await replicas();
      first.tokens.withdraw('script');
      blockWrites(second.file('tokens.json'));
      await share(second, first);
      expect([accepts(first, secret), accepts(second, secret)]).toEqual([false, false]);
    },
  ],
  'wrong clock': [
    'setting it back neither extends nor revives one',
    async () => {
      const a = await new Machine('a').start();
      const [short, long] = [create(a, 'short', hourMs), create(a, 'long', 100 * hourMs)];
      a.clock.jumpWallClock(-2 * hourMs);
      a.clock.advance(hourMs);
      expect([accepts(a, short), accepts(a, long)]).toEqual([false, true]);
      a.tokens.retryWrites();
      expect(accepts(await a.start(), short)).toBe(false);
      a.clock.jumpWallClock(-48 * hourMs);
      expect(accepts(await a.start(), long)).toBe(false);
      a.clock.jumpWallClock(48 * hourMs);
      expect(accepts(a, long)).toBe(true);
    },
  ],
});

it('two restored replicas do not confirm each other, and one confirmation serves both', async () => {
  const [first, second, secret] = await replicas();
  for (const one of [first, second]) backUp(one.dataDir)();
  first.kill();
  for (const one of [second, first]) await one.start();
  await share(second, first);
  expect([accepts(first, secret), accepts(second, secret)]).toEqual([false, false]);
  first.suspension.confirm();
  await share(first, second);
  expect(accepts(second, secret)).toBe(true);
});

it('a restore suspends the grants of managers, and a new grant counts', async () => {
  const [a, revoked, kept] = await closedPool('a', 'revoked', 'kept');
  const managers = () => new Managers('a', a.tokens, a.pool, a.clock);
  const allow = ({ site }: Machine) =>
    managers().allow({ site, role: 'administrator', dryRun: false, key: '' }, by);
  for (const one of [revoked, kept]) allow(one);
  const restore = backUp(a.dataDir);
  managers().revoke('revoked');
  restore();
  await a.start();
  const request = () => managers().accessOf(revoked.pool.root, { person: by });
  expect(await outcomeOf(request)).toBe('manage.refused');
  allow(kept);
  expect([...managers().roles().keys()]).toEqual(['kept']);
  expect(a.suspension.view()?.managers).toEqual(['revoked (administrator)']);
});

it('takes no token from a replica that a manager has invited, or from whom that admits', async () => {
  const [first, second, secret] = await replicas();
  const { code } = first.pool.inviter.invite([first.address.rpc], hourMs, { isByManager: true });
  const invited = await new Machine('a').join(code, true);
  const next = await new Machine('a').join(invited.invite(), true);
  for (const one of [first, second]) one.pool.learn(next.pool.sharedState);
  for (const one of [invited, next]) {
    const own = create(one, 'own');
    for (const other of [first, second]) {
      await share(one, other);
      await share(other, one);
      expect(accepts(other, own)).toBe(false);
    }
    expect(accepts(one, secret)).toBe(true);
    expect(first.pool.roster.lineageOf(one.pool.root)).not.toContain(first.pool.root);
  }
  const later = create(second, 'later');
  invited.tokens.withdraw('script');
  for (const one of [second, invited]) await share(one, first);
  expect([accepts(first, later), accepts(first, secret)]).toEqual([true, false]);
});
