// The conformance suite at the other tested versions of Consul.

import { conformsAt, describeOtherVersions } from '../servers/versions.ts';
import { consulFixture } from './fixture.ts';

describeOtherVersions('consul', (version) => conformsAt(version, consulFixture));
