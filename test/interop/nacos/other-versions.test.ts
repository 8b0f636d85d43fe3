// The conformance suite, and both types of copies, at the other tested versions of Nacos.

import { conformsAt, describeOtherVersions } from '../servers/versions.ts';
import { copyCases } from './copy-cases.ts';
import { nacosFixture } from './fixture.ts';
import { sharedNacos } from './shared-server.ts';

describeOtherVersions('nacos', (version) => {
  const server = sharedNacos();
  copyCases(server);
  // Only the console reports the version, and our 2.2.4 has none.
  conformsAt(version === '2.2.4' ? '2.x' : version, () => nacosFixture(server()));
});
