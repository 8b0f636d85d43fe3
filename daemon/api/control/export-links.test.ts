import { describe, expect, it } from 'vitest';
import type { LinkStatus } from '../../mesh/replication/link-status.ts';
import { newFigures } from '../../mesh/replication/stream-figures.ts';
import type { ExportSource } from '../../model/records.ts';
import { exportLinks } from './export-links.ts';

const none = { p50Ms: undefined, p99Ms: undefined, worstMs: undefined, lastSampleMs: undefined };
const report = { copies: 7, paused: false, lag: { windowSeconds: 300, samples: 0, ...none } };

function link(node: string, changes: Partial<LinkStatus> = {}): LinkStatus {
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
    const offerFor = (cluster: string) => ({
      health: { withheld: cluster === 'shanghai' ? 7 : 2 },
    });
    const source = { offerFor } as unknown as ExportSource;
    expect(exportLinks('beijing', [link('a')], source)).toMatchObject([{ withheld: 7 }]);
  });

  it('are one per cluster, represented by the replica that writes there', () => {
    const links = [link('a', { sinceMs: 9 }), link('b', { report }), link('c')];
    expect(exportLinks('beijing', links)).toMatchObject([{ cluster: 'shanghai', report }]);
  });

  it('are connected while one member is, even if another one is silent', () => {
    const gone = { state: 'silent', report, sinceMs: 9 } as const;
    const [only, ...others] = exportLinks('beijing', [link('a', gone), link('b')]);
    expect(others).toEqual([]);
    expect(only).toMatchObject({ state: 'connected', report: undefined });
  });

  it('include neither imports nor our own replicas', () => {
    const links = [link('a', { direction: 'import' }), link('b', { cluster: 'beijing' })];
    expect(exportLinks('beijing', links)).toEqual([]);
  });
});
