// The conformance suite at the other tested versions of Eureka.

import { describeRegistryDriver } from '../../contract/registry-driver.ts';
import { describeOtherVersions } from '../servers/versions.ts';
import { eurekaFixture } from './fixture.ts';

describeOtherVersions('eureka', (version) => describeRegistryDriver(version, eurekaFixture));
