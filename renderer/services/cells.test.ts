import { expect, it } from 'vitest';
import { cellAt, sharingsOf } from './cells.ts';

const from = (site: string, kind: string, instances = 0) => ({
  site,
  kind,
  instances,
  up: instances,
  rule: '',
});
const cell = (kind: string, ...sources: ReturnType<typeof from>[]) => ({
  kind,
  sources,
  instances: 0,
  up: 0,
});

it('knows nothing of a site that the row does not name', () => {
  expect(cellAt({ cells: {} }, 'constructor').kind).toBe('unknown');
});

it('offers to stop sharing, and warns only if it is known that nothing would be left', () => {
  const cells = {
    only: cell('copies', from('own', 'copies', 2)),
    unsure: cell('some-copies', from('own', 'copies', 2), from('third', 'unknown')),
    without: cell('left-out', from('own', 'left-out')),
  };
  expect(Object.keys(cells).flatMap((site) => sharingsOf({ cells }, site, 'own'))).toEqual([
    { site: 'only', direction: 'export', share: false, leavesNoneAt: 'only' },
    { site: 'unsure', direction: 'export', share: false, leavesNoneAt: '' },
    { site: 'without', direction: 'export', share: true, leavesNoneAt: '' },
  ]);
});

it('offers the import of a home, and nothing between two other sites', () => {
  const copies = cell('copies', from('home', 'copies', 2));
  const row = { cells: { own: copies, home: cell('home'), third: copies } };
  const stop = [{ site: 'home', direction: 'import', share: false, leavesNoneAt: 'own' }];
  expect(['own', 'home', 'third'].map((site) => sharingsOf(row, site, 'own'))).toEqual([
    stop,
    stop,
    [],
  ]);
});
