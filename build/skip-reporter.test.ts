import { expect, it } from 'vitest';
import { missingProgram } from '../test/support/missing.ts';
import { requiredButMissing } from './skip-reporter.ts';

const reasons = [
  missingProgram('electron', 'set ELECTRON_OVERRIDE_DIST_PATH'),
  `${missingProgram('consul', 'set CONSUL_BIN')}; ${missingProgram('dbus-daemon', 'install it')}`,
  'two servers are started at night',
];

it('requires every program in CI', () => {
  expect(requiredButMissing(reasons, { CI: '1' })).toEqual(['electron', 'consul', 'dbus-daemon']);
});

it('accepts the absence of those that the run has declared', () => {
  const environment = { CI: 'true', TEST_MAY_LACK: 'consul, dbus-daemon' };
  expect(requiredButMissing(reasons, environment)).toEqual(['electron']);
});

it('requires nothing outside of CI', () => {
  expect(requiredButMissing(reasons, {})).toEqual([]);
});
