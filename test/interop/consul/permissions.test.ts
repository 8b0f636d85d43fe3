// A real Consul with access control, which answers with empty lists where a read permission is missing (consul.md).

import type { ObservedDriver } from '../../contract/observed-driver.ts';
import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { call, driverAt, limitMs, missing, never, server, withCopies } from './world.ts';

const management = '0b7e0ef4-6cf4-4b29-9a5c-2c1f5d0f7a11';
/** The manual says that these rules are enough. */
const whole =
  'service_prefix "" { policy = "write" } node_prefix "" { policy = "read" } ' +
  'node_prefix "syncer-" { policy = "write" }';

describe.skipIf(missing !== '')(`a real Consul's permissions${missing}`, () => {
  it('lists that are empty because of missing read permissions cause no removals', async () => {
    const consul = await server({ managementToken: management });
    const at = (path: string, body: object) => call(consul.url, 'PUT', path, body, management);
    const policy = (rules: string, path: string) => at(path, { Name: 'syncer', Rules: rules });
    const made = JSON.parse((await policy(whole, '/acl/policy')).text) as { ID: string };
    const token = JSON.parse((await at('/acl/token', { Policies: [{ ID: made.ID }] })).text) as {
      SecretID: string;
    };
    const node = { Node: 'host', Address: '10.0.0.1' };
    const registered = await at('/catalog/register', {
      ...node,
      Service: { ID: 'billing', Service: 'billing', Port: 80 },
    });
    expect(registered.status).toBe(200);

    const withoutToken = driverAt(consul.url);
    await withoutToken.untilCondition('refused-rights', limitMs);
    const wrong = driverAt(consul.url, {
      credentials: { token: '3d9a2c52-1b7e-4b5c-8f0c-111111111111' },
    });
    await wrong.untilCondition('refused-rights', limitMs);
    expect([...withoutToken.changes, ...wrong.changes]).toEqual([]);

    const observed = driverAt(consul.url, { credentials: { token: token.SecretID } });
    await observed.untilCondition('answering', limitMs);
    const billing = {
      domain: 'default',
      project: 'default',
      serviceId: 'billing',
      instanceId: 'billing@host',
    };
    expect(observed.instance(billing)).toBeDefined();
    await withCopies(observed, 2);
    const other = await call(
      consul.url,
      'PUT',
      '/catalog/register',
      { ...node, Address: '10.6.6.6', Service: { ID: 'x', Service: 'x' } },
      token.SecretID,
    );
    expect(other.status).toBe(403);

    const removedBefore = observed.removed.length;
    await policy('service_prefix "other" { policy = "read" }', `/acl/policy/${made.ID}`);
    await observed.untilCondition('refused-rights', limitMs);
    await withoutPermissions(observed);
    expect(observed.removed).toHaveLength(removedBefore);
    await policy(whole, `/acl/policy/${made.ID}`);
    await observed.untilCondition('answering', limitMs);
    expect(observed.removed).toHaveLength(removedBefore);
    expect(observed.instance(billing)).toBeDefined();
  });

  it('configuration is noticed with the policy of the manual, which may not read it', async () => {
    const consul = await server({ managementToken: management });
    const at = (path: string, body: object) => call(consul.url, 'PUT', path, body, management);
    await at('/acl/policy', { Name: 'syncer', Rules: whole });
    const made = await at('/acl/token', { Policies: [{ Name: 'syncer' }] });
    const { SecretID } = JSON.parse(made.text) as { SecretID: string };
    const foundWith = (token: string) =>
      driverAt(consul.url, { credentials: { token } }).driver.builtIn!.otherContent(never);
    const named = (kind: string, ...names: string[]) => names.map((name) => ({ kind, name }));
    expect(await foundWith(SecretID)).toEqual([]);
    await at('/kv/myapp/db.url', {});
    expect(await foundWith(SecretID)).toEqual(named('unreadable', 'kv'));
    await at('/kv/config/billing/data', {});
    expect(await foundWith(SecretID)).toEqual(named('unreadable', 'config/', 'kv'));
    expect(await foundWith(management)).toEqual(named('configuration', 'config/', 'myapp/'));
    await at('/session/create', { Name: 'leader', NodeChecks: [] });
    expect(await foundWith(SecretID)).toEqual(named('unreadable', 'config/', 'kv', 'sessions'));
    expect(await foundWith(management)).toContainEqual({
      kind: 'configuration',
      name: 'sessions:leader',
    });
    const Service = { Kind: 'mesh-gateway', Service: 'edge', Port: 8443 };
    await at('/catalog/register', { Node: 'host', Address: '127.0.0.1', Service });
    expect(await foundWith(SecretID)).toContainEqual({ kind: 'configuration', name: 'mesh:edge' });
  });
});

/** Checks that the driver keeps reporting missing permissions, and no changes. */
async function withoutPermissions(observed: ObservedDriver): Promise<void> {
  const reported = observed.changes.length;
  await wait(3_000);
  expect(observed.changes).toHaveLength(reported);
  expect(observed.condition).toBe('refused-rights');
}
