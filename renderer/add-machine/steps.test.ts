import { expect, it } from 'vitest';
import { Pool } from '../../proto/gen/syncer/control/v1/control.ts';
import { managedOf, missing, registryDown } from '../../proto/status/fleet.fixture.ts';
import { asAway } from '../../proto/status/site-report.ts';
import { peerOf, stateOf } from '../../proto/status/state.fixture.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { arrivalSteps, type ArrivalFacts } from './steps.ts';

const state = {
  ...stateOf({ peers: [peerOf('lab')], members: [{ cluster: 'lab', status: 'alive' }] }),
  pool: Pool.fromPartial({ sites: ['hub', 'lab'] }),
};
const arrived = {
  name: 'lab',
  manager: 'ops',
  state,
  isOutdated: false,
  managed: managedOf('lab'),
};

it.each<[string, Partial<ArrivalFacts>, string]>([
  ['has not joined', { state: stateOf({}) }, 'busy unknown unknown unknown'],
  ['no longer reports', { managed: asAway(arrived.managed) }, 'good busy unknown unknown'],
  ['has no registry', { managed: managedOf('lab', registryDown) }, 'good good bad unknown'],
  ['hears no site', { managed: managedOf('lab', missing('hub')) }, 'good good good warn'],
  ['is in sync', {}, 'good good good good'],
  [
    'downloads',
    { state: stateOf({}), download: { size: 9, sentBytes: 8 } },
    'busy unknown unknown unknown unknown',
  ],
  ['has downloaded', { download: { size: 9, sentBytes: 9 } }, 'good good good good good'],
  ['had the program', { download: { size: 9, sentBytes: 0 } }, 'good good good good'],
  [
    'will not start at boot',
    {
      managed: { ...arrived.managed, report: { ...arrived.managed.report!, startsAtBoot: false } },
    },
    'good good good good warn',
  ],
  ['is not managed', { manager: '', managed: undefined }, 'good good'],
  [
    'was in sync when our daemon last answered',
    { isOutdated: true },
    'unknown unknown unknown unknown',
  ],
])('shows a machine that %s', (_, facts, tones) => {
  const steps = arrivalSteps({ ...arrived, ...facts }, createTranslator('en'));
  expect(steps.map(({ tone }) => tone).join(' ')).toBe(tones);
});
