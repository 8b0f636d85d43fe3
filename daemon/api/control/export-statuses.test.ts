import { describe, expect, it } from 'vitest';
import type { StreamStatus } from '../../mesh/replication/stream-status.ts';
import { newFigures } from '../../mesh/replication/stream-figures.ts';
import type { ExportSource } from '../../model/records.ts';
import { exportStatuses } from './export-statuses.ts';

const none = { p50Ms: undefined, p99Ms: undefined, worstMs: undefined, lastSampleMs: undefined };
const report = { copies: 7, paused: false, lag: { windowSeconds: 300, samples: 0, ...none } };

function link(node: string, changes: Partial<StreamStatus> = {}): StreamStatus {
  return {
    ...newFigures(),
    direction: 'export',
    cluster: 'shanghai',
    node,
    registryKind: '',
    via: 'pull',
    address: '',
    state: 'connected',
    reason: '',
    sinceMs: 1,
    ...changes,
  };
}

describe('links of our export', () => {
  it('counts what the rules do not offer to that very site', () => {
    const offerFor = (site: string) => ({
      health: { withheld: site === 'shanghai' ? 7 : 2 },
    });
    const source = { offerFor } as unknown as ExportSource;
    expect(exportStatuses('beijing', [link('a')], source)).toMatchObject([{ withheld: 7 }]);
  });

  it('are one per cluster, represented by the replica that writes there', () => {
    const links = [link('a', { sinceMs: 9 }), link('b', { report }), link('c')];
    expect(exportStatuses('beijing', links)).toMatchObject([{ cluster: 'shanghai', report }]);
  });

  it('are connected while one member is, even if another one is silent', () => {
    const gone = { state: 'silent', report, sinceMs: 9 } as const;
    const [only, ...others] = exportStatuses('beijing', [link('a', gone), link('b')]);
    expect(others).toEqual([]);
    expect(only).toMatchObject({ state: 'connected', report: undefined });
  });

  it('include neither imports nor our own replicas', () => {
    const links = [link('a', { direction: 'import' }), link('b', { cluster: 'beijing' })];
    expect(exportStatuses('beijing', links)).toEqual([]);
  });
});
