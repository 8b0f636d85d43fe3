import { expect, it } from 'vitest';
import { renderText } from '../../../proto/status/health.ts';
import { pausedReason } from '../../model/health-reason.ts';
import { assess } from './assess.ts';
import { english, input, nowMs, peer } from './input.fixture.ts';

it.each([
  [
    { pausedAll: true },
    'The import from all sites is paused. Copies here stay as they are; changes here still go out.',
  ],
  [
    { pausedAll: true, exportPaused: true },
    'Synchronisation with all sites is paused. Copies stay as they are, here and there, but changes here still reach go-site.',
  ],
  [
    { peers: [peer({ originHealth: 'unknown', originReason: pausedReason })] },
    'shanghai has paused both directions. Its copies here stay as they are, and changes of this site do not arrive there.',
  ],
] as const)('says what a pause stops, without a warning (%#)', (sync, expected) => {
  const found = assess(input(sync, { stillReceiving: ['go-site'] }));
  expect(found.map(({ severity, text }) => [severity, renderText(text, english, nowMs)])).toEqual([
    ['info', expected],
  ]);
});
