// kubectl and the driver use the same kubeconfigs at one API server, and must be the same user there.

import { readFileSync, rmSync, statSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { skipNote } from '../../../support/missing.ts';
import { startLimitMs } from '../api-server.ts';
import { clusterMissing } from '../programs.ts';
import { driverClient, startCluster, startDriver, userOf, type Cluster } from './cluster.ts';
import { accepted, partsOf, refused, type KubeconfigParts } from './kubeconfigs.ts';

const skipped = skipNote(clusterMissing('kubectl'));
const patiently = { timeout: 60_000 };
const use = (files: string): void => void vi.stubEnv('KUBECONFIG', files);
const many = <T>(call: () => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: 24 }, call));

describe.skipIf(skipped !== '')(`logins at Kubernetes${skipped}`, { timeout: 120_000 }, () => {
  let cluster: Cluster;
  let p: KubeconfigParts;
  beforeAll(async () => {
    cluster = await startCluster();
    p = partsOf(cluster);
    await cluster.untilIssuerKnown();
  }, startLimitMs);
  afterEach(() => void vi.unstubAllEnvs());
  afterAll(() => cluster.close());

  it.each(accepted)('both accept %s', async (_what, kubeconfig) => {
    use(await kubeconfig(p));
    const expected = await cluster.kubectlUser();
    // kubectl may have stored new tokens, and the driver has to get its own.
    use(await kubeconfig(p));
    expect(await userOf(driverClient())).toEqual(expected);
    const observed = startDriver();
    await expect
      .poll(() => observed.conditions.at(-1), patiently)
      .toMatchObject({ state: 'answering' });
  });

  it.each(refused)('both refuse %s', async (_what, kubeconfig, message) => {
    use(await kubeconfig(p));
    await expect(cluster.kubectlUser()).rejects.toThrow();
    await expect(async () => userOf(driverClient())).rejects.toThrow(message);
  });

  it('tells a helper the same about the cluster as kubectl', async () => {
    const script = `printf %s "$KUBERNETES_EXEC_INFO" >${p.path('info')}; ${p.prints({ token: 'syncer-admin' })}`;
    const extension = { audience: 'lab', empty: '', list: [1, true] };
    const extensions = [{ name: 'client.authentication.k8s.io/exec', extension }];
    const proxy = `socks5://me:p%40ss@127.0.0.1:${p.ports.socks}`;
    const more = {
      extensions,
      'tls-server-name': 'kube.test',
      'disable-compression': true,
      'proxy-url': proxy,
    };
    use(p.file(p.exec(script, { provideClusterInfo: true }), more));
    await cluster.kubectlUser();
    const expected: unknown = JSON.parse(p.read('info'));
    rmSync(p.path('info'));
    await userOf(driverClient());
    expect(JSON.parse(p.read('info'))).toEqual(expected);
  });

  /** A helper that counts its runs, prints the last result from `give`, and then runs `afterwards`. */
  const countingHelper = (afterwards = '') => {
    p.write('', 'runs');
    use(p.file(p.exec(`printf x >>${p.path('runs')}; cat ${p.path('result')}; ${afterwards}`)));
    return {
      give: (status: object) => p.write(p.output(status), 'result'),
      runs: () => p.read('runs').length,
    };
  };

  it('runs a helper once for all calls that were refused', async () => {
    const helper = countingHelper(`${p.prints({ token: 'syncer-admin' })} >${p.path('result')}`);
    helper.give({ token: 'revoked' });
    const client = driverClient();
    await many(() => userOf(client));
    expect(helper.runs()).toBe(2);
  });

  it('runs a helper again when its result expires, without a refusal', async () => {
    const helper = countingHelper();
    helper.give({ token: 'syncer-admin', expirationTimestamp: new Date(Date.now() + 4_000) });
    const client = driverClient();
    expect(await userOf(client)).toMatchObject({ username: 'admin' });
    helper.give({ token: 'syncer-none' });
    await expect
      .poll(() => many(() => userOf(client)), patiently)
      .toMatchObject(Array.from({ length: 24 }, () => ({ username: 'none' })));
    expect(helper.runs()).toBe(2);
  });

  it('takes a new login from the kubeconfig after a refusal, but not that of another cluster', async () => {
    use(p.file({ token: 'expired' }));
    const observed = startDriver();
    await observed.untilCondition('refused-rights');
    const client = driverClient();
    // This token would work here too, and the gateway would answer.
    p.file({ token: 'syncer-admin' }, { server: `https://127.0.0.1:${p.ports.gateway}` });
    await expect(userOf(client)).rejects.toThrow('Unauthorized');
    p.file({ token: 'syncer-admin' });
    await observed.untilCondition('answering');
    expect(observed.driver.facts().identity).toBe(`https://127.0.0.1:${p.ports.api}`);
  });

  it('takes turns with kubectl at a provider that accepts each refresh token once', async () => {
    // kubectl renews a token with less than 10 seconds at each call.
    const login = p.issuer.logIn(8);
    const file = p.write(`# my clusters\n${p.yaml(p.oidc({ 'refresh-token': login.last }))}`);
    use(file);
    const { mode } = statSync(file);
    const client = driverClient();
    await many(() => userOf(client));
    expect(readFileSync(file, 'utf8')).toMatch(new RegExp(`^# my clusters.*${login.last}`, 's'));
    expect(statSync(file).mode).toBe(mode);
    const expected = await cluster.kubectlUser();
    const afterKubectl = login.refreshes;
    const refreshes = async (): Promise<number> => {
      expect(await userOf(client)).toEqual(expected);
      return login.refreshes;
    };
    await expect.poll(refreshes, patiently).toBeGreaterThan(afterKubectl);
    expect(await cluster.kubectlUser()).toEqual(expected);
  });

  it('renews an ID token that the server refuses, once for all calls', async () => {
    const login = p.issuer.logIn();
    use(
      p.file(p.oidc({ 'id-token': p.issuer.idToken(3_600, 'other'), 'refresh-token': login.last })),
    );
    const client = driverClient();
    await many(() => userOf(client));
    expect(login.refreshes).toBe(1);
  });

  it('does not spend a refresh token whose successor it could not store', async () => {
    const login = p.issuer.logIn();
    use(p.file(p.oidc({ 'refresh-token': login.last })));
    const lock = p.write('', 'config.lock');
    onTestFinished(() => rmSync(lock));
    await expect(userOf(driverClient())).rejects.toThrow(/store new tokens.*config.lock/);
    expect(login.refreshes).toBe(0);
  });
});
