// The contract suite on ServiceCenter 2.2.0 with logins and the permissions from the manual, with each of its databases.

import { describe, expect, it, onTestFinished } from 'vitest';
import { driver as servicecenter } from '../../../daemon/registry/drivers/servicecenter/index.ts';
import { sampleInstance, sampleService, value } from '../../contract/native-application.ts';
import { stampInstance } from '../../../daemon/model/stamp.ts';
import { describeRegistryDriver } from '../../contract/registry-driver.ts';
import { mongodbMissing } from '../../support/mongodb.ts';
import {
  serviceCenter2Binary,
  serviceCenter2Missing,
  startServiceCenter,
} from '../../support/servicecenter.ts';
import { runDriver } from '../driver-under-test.ts';
import { realFixture } from './fixture.ts';
import { createSyncerAccount, root, syncerAccount } from './logins.ts';

const databases = [
  { name: 'etcd', settings: {}, missing: serviceCenter2Missing },
  {
    name: 'MongoDB',
    settings: { mongodb: { fastRegistration: false } },
    missing: serviceCenter2Missing ?? mongodbMissing,
  },
];

for (const { name, settings, missing } of databases) {
  if (missing === undefined) {
    describeRegistryDriver(`ServiceCenter 2.2.0 on ${name}`, () =>
      realFixture({ ...settings, binary: serviceCenter2Binary, rootPassword: root.password }),
    );
  } else {
    describe(`registry driver contract: ServiceCenter 2.2.0 on ${name}`, () => {
      it('holds on a real server', ({ skip }) => skip(missing));
    });
  }
}

it.for(databases)('logs in with a password, and recognises $name', async (database, { skip }) => {
  skip(database.missing !== undefined, database.missing);
  const center = await startServiceCenter({
    ...database.settings,
    binary: serviceCenter2Binary,
    rootPassword: root.password,
  });
  onTestFinished(() => center.close());
  await createSyncerAccount(center.address);
  const options = { addresses: [center.address], credentials: syncerAccount };
  const observed = runDriver(servicecenter, options, { known: 0 });
  await observed.untilCondition('answering');
  const { driver } = observed;
  const { signal } = new AbortController();
  const service = sampleService();
  const { serviceId } = value(await driver.ensureService(service, 'west', signal));
  const stamp = { originCluster: 'west', originService: 's', originInstance: 'i', epoch: 1 };
  const copy = sampleInstance({ serviceId, properties: stampInstance({}, stamp, undefined) });
  value(await driver.putInstance(service, copy, signal));
  expect('database' in driver.facts().findings).toBe(database.name === 'MongoDB');
});
