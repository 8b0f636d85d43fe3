// Runs tests at the versions in the table of tested versions.

import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { testedVersions } from '../../../daemon/registry/catalog/tested-versions.ts';
import { observe } from '../../contract/observed-driver.ts';
import { describeRegistryDriver, type RegistryFixture } from '../../contract/registry-driver.ts';
import { skipNote } from '../../support/missing.ts';
import { versionMissing, type Kind } from './servers.ts';

/** What the scripts run unless they are given a version. Each `contract.test.ts` covers that. */
const defaults: Readonly<Record<Kind, string>> = {
  consul: '1.22.5',
  eureka: '2025.0.0',
  kubernetes: '1.34.3',
  nacos: '3.1.0',
  zookeeper: '3.8.0',
};

/** Every server of this kind that `body` starts has this version. */
export function describeVersion(kind: Kind, version: string, body: () => void): void {
  const missing = skipNote(versionMissing(kind, version));
  describe.skipIf(missing !== '')(`${kind} ${version}${missing}`, () => {
    beforeAll(() => {
      vi.stubEnv(`${kind.toUpperCase()}_VERSION`, version);
      return () => vi.unstubAllEnvs();
    });
    body();
  });
}

export function describeOtherVersions(kind: Kind, body: (version: string) => void): void {
  for (const version of testedVersions[kind]) {
    if (version !== defaults[kind]) describeVersion(kind, version, () => body(version));
  }
}

/** Runs the conformance suite, and checks that the server reports this version. */
export function conformsAt(version: string, makeFixture: () => Promise<RegistryFixture>): void {
  it('reports its version', async () => {
    const fixture = await makeFixture();
    onTestFinished(() => fixture.close());
    const observed = observe(fixture.createDriver(), { known: 0 });
    onTestFinished(() => observed.stop());
    await expect
      .poll(() => observed.driver.facts().version, { timeout: 60_000 })
      .toContain(version);
  });
  describeRegistryDriver(version, makeFixture);
}
