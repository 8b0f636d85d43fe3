// A real Nacos 2.x, short enough for every change. other-versions.test.ts adds the conformance suite.

import { describeVersion } from '../servers/versions.ts';
import { copyCases } from './copy-cases.ts';
import { sharedNacos } from './shared-server.ts';

describeVersion('nacos', '2.2.4', () => copyCases(sharedNacos()));
