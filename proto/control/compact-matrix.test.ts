import { expect, it } from 'vitest';
import { MatrixRow, ServiceMatrix } from '../gen/syncer/control/v1/service_matrix.ts';
import { compactCells, expandCells } from './compact-matrix.ts';

const cell = (kind: string, up: number) => ({ kind, instances: 2, up, sources: [] });

it('sends the most frequent cell once, and restores every cell', () => {
  const cells = {
    a: cell('home', 2),
    b: cell('copies', 2),
    c: cell('copies', 1),
    d: cell('copies', 2),
  };
  const row = MatrixRow.create(compactCells(Object.entries(cells)));
  expect([row.usual, row.cells]).toEqual([cells.b, { a: cells.a, c: cells.c }]);
  const sent = ServiceMatrix.encode(
    ServiceMatrix.create({ rows: [row], sites: Object.keys(cells) }),
  );
  expect(expandCells(ServiceMatrix.decode(sent.finish())).rows[0]?.cells).toEqual(cells);
});
