import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ControlClient } from '../../../proto/control/client.ts';
import type { AllowManagerRequest } from '../../../proto/gen/syncer/control/v1/control.ts';
import { Tokens } from '../../api/auth/tokens.ts';
import { Managers } from '../../api/control/fleet/managers.ts';
import { renameStatements } from '../../mesh/trust/rename.ts';
import { Roster } from '../../mesh/trust/roster.ts';
import { makeSiteKey, type SiteKey } from '../../mesh/trust/site-key.ts';
import { admission, consentText, signStatement } from '../../mesh/trust/statement.ts';
import { systemClock } from '../../support/clock.ts';
import { allowManager } from '../../../proto/actions/managers.ts';
import { silentLogger } from '../../support/logger.ts';
import { grant } from './enrol.ts';

/** A hub and the workstation `ops`, as the site `lab` sees them. */
function newPool() {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-enrol-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const hub = makeSiteKey();
  const roster = new Roster(hub.id);
  let atMs = 0;
  function admit(site: string, by = hub, key = makeSiteKey()): SiteKey {
    const consent = key.sign(consentText(site));
    roster.merge([
      admission(by, { site, node: site, atMs: ++atMs, root: key.root, consent }).signed,
    ]);
    return key;
  }
  admit('hub', hub, hub);
  let ops = admit('ops');
  const tokens = new Tokens(folder, systemClock, silentLogger);
  const managers = new Managers('lab', tokens, { roster }, systemClock);
  const call = (async (name: string, request: AllowManagerRequest) =>
    name === 'listManagers'
      ? { managers: managers.list() }
      : managers.allow(request, {
          name: 'root',
          via: 'local',
          role: 'administrator',
        })) as ControlClient['call'];
  return {
    admit,
    call,
    managers,
    roles: () => Object.fromEntries(managers.roles()),
    rename(site: string) {
      const next = makeSiteKey();
      roster.merge(
        renameStatements(roster, { old: ops, next }, { site, node: site, atMs: ++atMs }),
      );
      ops = next;
    },
    expel() {
      const words = {
        atMs: ++atMs,
        root: ops.id,
        known: [...roster.signedBy(ops.id)],
        removesCopies: false,
      };
      roster.merge([signStatement<'expel'>(hub, { kind: 'expel', ...words }).signed]);
    },
  };
}

type Pool = ReturnType<typeof newPool>;
const reused = { code: 'manage.name-reused' };
const steps = {
  renamed: (pool: Pool) => pool.rename('desk'),
  'renamed again': (pool: Pool) => pool.rename('laptop'),
  'given another role': (pool: Pool) => grant(pool, 'desk', 'operator'),
  expelled: (pool: Pool) => pool.expel(),
  revoked: (pool: Pool) => pool.managers.revoke('ops'),
};

async function after(history: readonly (keyof typeof steps)[]): Promise<Pool> {
  const pool = newPool();
  pool.admit('lab');
  await grant(pool, 'ops', undefined);
  for (const step of history) await steps[step](pool);
  return pool;
}

describe.for([
  ['renamed'],
  ['renamed', 'renamed again'],
  ['renamed', 'given another role'],
  ['renamed', 'given another role', 'expelled'],
  ['expelled'],
] as const)('a member that takes the name of a manager, history %#', (history) => {
  it('gets nothing from the setup line', async () => {
    const pool = await after(history);
    const before = pool.roles();
    pool.admit('ops');
    for (const role of [undefined, 'administrator', 'viewer'])
      await grant(pool, 'ops', role).catch(() => undefined);
    expect(pool.roles()).toEqual(before);
  });

  it('is allowed only by its key', async () => {
    const pool = await after(history);
    const key = pool.admit('ops').id;
    const request = { site: 'ops', role: 'viewer', dryRun: false, key: '' };
    const daemon: any = {
      allowManager: (body: any) => pool.call('allowManager', body),
      managers: () => pool.call('listManagers', {}),
    };
    const plan = (given: string) =>
      allowManager({ member: 'ops', role: 'viewer', key: given, isSender: false }).plan({
        name: 'lab',
        daemon,
      });
    await expect(plan('')).rejects.toMatchObject(reused);
    await expect(pool.call('allowManager', request)).rejects.toMatchObject(reused);
    await plan(key);
    await pool.call('allowManager', { ...request, key });
    await grant(pool, 'ops', 'administrator').catch(() => undefined);
    expect(pool.roles().ops).toBe('viewer');
  });
});

it('recognises a renamed manager, whether or not its name is taken', async () => {
  const pool = await after(['renamed']);
  expect(await grant(pool, 'ops', undefined)).toBe(false);
  pool.admit('ops');
  expect(await grant(pool, 'ops', 'administrator')).toBe(false);
});

it.for(['renamed', 'expelled'] as const)(
  'does not replace a manager that was revoked and %s',
  async (step) => {
    const pool = await after(['revoked', step]);
    pool.admit('ops');
    await expect(grant(pool, 'ops', undefined)).rejects.toMatchObject(reused);
  },
);

it.for([
  ['renamed', 'hub', false],
  ['renamed', 'ops', true],
  ['expelled', 'hub', true],
] as const)(
  'at a new machine, if the first holder was %s and %s invites, grants: %s',
  async ([step, inviter, isGranted]) => {
    const pool = newPool();
    steps[step](pool);
    const ops = pool.admit('ops');
    pool.admit('lab', inviter === 'ops' ? ops : undefined);
    expect(await grant(pool, 'ops', undefined).catch(() => false)).toBe(isGranted);
  },
);
