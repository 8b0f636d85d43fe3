// The conformance suite with a real Kubernetes API server.

import { afterAll, describe, it } from 'vitest';
import { describeRegistryDriver } from '../../contract/registry-driver.ts';
import { kubernetesMissing } from '../servers/servers.ts';
import { closeServer, kubernetesFixture } from './fixture.ts';

if (kubernetesMissing !== undefined) {
  describe(`registry driver contract: Kubernetes (skipped: ${kubernetesMissing})`, () => {
    it.skip('the whole suite', () => undefined);
  });
} else {
  afterAll(closeServer);
  describeRegistryDriver('Kubernetes', kubernetesFixture);
}
