import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { compareTokens } from '../../daemon/mesh/trust/shared-tokens.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { blockWrites } from '../../proto/system/replace-file.fixture.ts';
import { backUp, damage, empty, lose } from './disk.ts';
import { closedPool, hourMs, outcomeOf, type Machine } from './machine.ts';
import { row } from './table.ts';

const pinned = ['ed25519:stolen', 'ed25519:spare'] as const;
const [stolen, spare] = pinned;

const trustedAt = ({ tokens, suspension }: Machine): readonly string[] =>
  suspension.holdsKeys ? [] : pinned.filter((key) => !tokens.revokedKeys.includes(key));

async function pinning(): Promise<Machine> {
  const [a] = await closedPool('a');
  a.pinnedKeys = pinned;
  a.tokens.confirm();
  return a;
}

/** Returns the next run of a site that has revoked a key. */
async function after(accident: (machine: Machine) => void): Promise<Machine> {
  const a = await pinning();
  a.tokens.revokeKey(stolen);
  accident(a);
  return a.start();
}

const staysRevoked = (accident: (machine: Machine) => void) => async () => {
  expect(trustedAt(await after(accident))).toEqual([spare]);
};

/** Expects that no key counts, also after a restart, until the operator has revoked the key again and confirmed. */
async function expectWait(a: Machine): Promise<void> {
  expect(trustedAt(await a.start())).toEqual([]);
  expect(a.suspension.view()?.keys).toContain(spare);
  a.tokens.revokeKey(stolen);
  a.suspension.confirm();
  expect(trustedAt(await a.start())).toEqual([spare]);
}

row('upgrade keys', {
  'kill -9': ['a revocation is kept', staysRevoked(() => undefined)],
  'full disk': [
    'a revocation holds at once, and is reported as not stored until both files have it',
    async () => {
      const a = await pinning();
      const free = blockWrites(a.file('revoked-keys.json'));
      expect(await outcomeOf(() => a.tokens.revokeKey(stolen))).toBe('store.not-durable');
      expect(trustedAt(a)).toEqual([spare]);
      free();
      a.tokens.retryWrites();
      empty(a.file('tokens.json'));
      expect(trustedAt(await a.start())).toEqual([spare]);
    },
  ],
  'empty file': ['it stays revoked', staysRevoked((a) => empty(a.file('tokens.json')))],
  'damaged file': ['it stays revoked', staysRevoked((a) => damage(a.file('tokens.json')))],
  'lost directory': [
    'none counts until the confirmation',
    async () => expectWait(await after((a) => lose(a.dataDir))),
  ],
  'restored backup': [
    'none counts until the confirmation',
    async () => {
      const a = await pinning();
      const restore = backUp(a.dataDir);
      a.tokens.revokeKey(stolen);
      restore();
      await expectWait(await a.start());
    },
  ],
  clone: [
    'revocations are copied',
    async () => {
      const clone = await (await after(() => undefined)).clone();
      clone.suspension.confirm();
      expect(trustedAt(clone)).toEqual([spare]);
    },
  ],
  'network split': [
    'a revocation wins at the first contact',
    async () => {
      const [first, second] = await closedPool('a', 'a');
      first.tokens.revokeKey(stolen);
      const to = { address: first.address.rpc, timeoutMs: 30_000 };
      await compareTokens(second.pool, second.tokens, to, silentLogger);
      empty(second.file('tokens.json'));
      first.kill();
      expect(trustedAt(await second.start())).toEqual([spare]);
    },
  ],
  'wrong clock': ['no effect', staysRevoked((a) => a.clock.jumpWallClock(-12 * hourMs))],
});

it('either file restores the other', async () => {
  const a = await after(({ dataDir }) => rmSync(`${dataDir}/revoked-keys.json`));
  for (const name of ['tokens.json', 'revoked-keys.json']) {
    rmSync(a.file(name));
    expect(trustedAt(await a.start())).toEqual([spare]);
  }
});

it.each(['tokens.json', 'revoked-keys.json'])('an older %s revives no key', async (name) => {
  const a = await pinning();
  const older = readFileSync(a.file(name));
  a.tokens.revokeKey(stolen);
  writeFileSync(a.file(name), older);
  (await a.start()).suspension.confirm();
  expect(trustedAt(a)).toEqual([spare]);
});

it.each([empty, rmSync])('no key counts if the second copy is gone, too (%#)', async (accident) => {
  const a = await after((one) => {
    empty(one.file('tokens.json'));
    accident(one.file('revoked-keys.json'));
  });
  await expectWait(a);
});
