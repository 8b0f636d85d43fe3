// A driver with one fault: it reports that it has removed a copy, but does not remove it.

import { defineDriver, done } from '@servicecenter-syncer/driver-kit';
import { driver as template } from '../../../daemon/driver-kit/template/driver.ts';

export const driver = defineDriver({
  ...template,
  kind: 'forgetful',
  create: (options, environment) => ({
    ...template.create(options, environment),
    removeInstance: async () => done,
  }),
});
