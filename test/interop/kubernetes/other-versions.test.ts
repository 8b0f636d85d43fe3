// The conformance suite at the other tested versions of Kubernetes.

import { afterAll } from 'vitest';
import { conformsAt, describeOtherVersions } from '../servers/versions.ts';
import { closeServer, kubernetesFixture } from './fixture.ts';

describeOtherVersions('kubernetes', (version) => {
  afterAll(closeServer);
  conformsAt(version, kubernetesFixture);
});
