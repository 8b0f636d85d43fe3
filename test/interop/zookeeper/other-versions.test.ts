// The conformance suite at the other tested versions of ZooKeeper.

import { conformsAt, describeOtherVersions } from '../servers/versions.ts';
import { zookeeperFixture } from './fixture.ts';

describeOtherVersions('zookeeper', (version) => conformsAt(version, zookeeperFixture));
