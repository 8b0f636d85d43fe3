import { expect, it } from 'vitest';
import { requirePausableExport, stillReceiving } from './export-pause.ts';
import type { ControlBackend } from './ports.ts';
import { peerStatus, syncStatus } from './samples.fixture.ts';

const backend = {
  poolView: () => ({ goSites: [{ cluster: 'go' }] }),
  exportStatuses: () => [
    { cluster: 'direct' },
    { cluster: 'hub' },
    { cluster: 'leaf', mirror: 'hub' },
  ],
} as unknown as ControlBackend;

it.each(['go', 'hub', 'leaf'])('refuses to pause the export to %s alone', (site) => {
  expect(() => requirePausableExport(backend, site)).toThrow(
    expect.objectContaining({ code: 'request.export-not-pausable' }),
  );
});

it('names the sites that get changes despite a pause', () => {
  const despite = (...paused: string[]) =>
    stillReceiving(
      backend,
      syncStatus({
        peers: paused.map((site) => peerStatus({ cluster: site, exportPaused: true })),
      }),
    );
  expect(despite('direct', 'leaf')).toEqual(['leaf']);
  expect(despite('direct', 'leaf', 'hub', 'go')).toEqual(['go']);
});
