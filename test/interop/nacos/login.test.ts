// The driver at a real Nacos that requires a login.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { driver as nacosDriver } from '../../../daemon/registry/drivers/nacos/index.ts';
import type { ObservedDriver } from '../../contract/observed-driver.ts';
import { skipNote } from '../../support/missing.ts';
import { runDriver } from '../driver-under-test.ts';
import { nacosMissing } from '../servers/servers.ts';
import { describeVersion } from '../servers/versions.ts';
import { startLimitMs, startNacos, type NacosServer } from './nacos-server.ts';

/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;

const missing = skipNote(nacosMissing);

describe.skipIf(missing !== '')(`a Nacos that requires a login${missing}`, () => loginCases(true));
describeVersion('nacos', '1.4.8', () => loginCases(false));

function loginCases(pushes: boolean): void {
  let server: NacosServer;
  beforeAll(async () => {
    const seconds = 'nacos.core.auth.plugin.nacos.token.expire.seconds';
    server = await startNacos({ auth: true, properties: [`--${seconds}=6`] });
  }, startLimitMs);
  afterAll(() => server.close());

  const driverWith = (password: string): ObservedDriver =>
    runDriver(nacosDriver, { addresses: [server.url], credentials: { name: 'nacos', password } });

  it('stays readable when tokens expire, and a wrong password is reported as a possible cause', async () => {
    let password = 'a-password-of-the-test';
    const first = await fetch(`${server.url}/v3/auth/user/admin`, {
      method: 'POST',
      body: new URLSearchParams({ password }),
    });
    // An older server comes with an account.
    if (first.status === 404) password = 'nacos';
    else expect(await first.json()).toMatchObject({ code: 0 });
    const observed = driverWith(password);
    // A server refuses logins for some seconds after its first password was set.
    await observed.untilCondition('answering', limitMs);
    const isPushed = () => observed.driver.facts().findings.push?.startsWith('from');
    await expect.poll(isPushed, { timeout: limitMs }).toBe(pushes);
    const before = observed.conditions.length;
    const wrong = driverWith('another');
    // The server's answer to a wrong password is the same as that to some problems of its own.
    await wrong.until(() => {
      const last = wrong.conditions.at(-1);
      const said = last?.state === 'unknown' && last.detail.includes('registry.credentials');
      return said ? true : undefined;
    }, limitMs);
    expect(wrong.changes).toEqual([]);
    await wait(15_000);
    expect(observed.conditions).toHaveLength(before);
    expect(observed.condition).toBe('answering');
  });
}
