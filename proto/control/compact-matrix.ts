// Most sites have the same copies of a service. Sending that cell once makes a page of the matrix a fifth of its size.

import type {
  MatrixCell,
  MatrixRow,
  ServiceMatrix,
} from '../gen/syncer/control/v1/service_matrix.ts';

/** Returns the most frequent of the cells as `usual`, and only the others by site. Each site must have one, without sources. */
export function compactCells(
  cells: readonly (readonly [site: string, cell: MatrixCell])[],
): Pick<MatrixRow, 'cells' | 'usual'> {
  const alike = Map.groupBy(
    cells,
    ([, { kind, instances, up, hasFallback }]) => `${kind} ${instances} ${up} ${hasFallback}`,
  );
  const [most, ...others] = [...alike.values()].sort((left, right) => right.length - left.length);
  return { usual: most?.[0]?.[1], cells: Object.fromEntries(others.flat()) };
}

/** Gives each row a cell for each site of its answer. `usual` says nothing of a site that comes later. */
export function expandCells(matrix: ServiceMatrix): ServiceMatrix {
  const rows = matrix.rows.map(({ usual, ...row }) => {
    if (usual === undefined) return row;
    const everywhere = Object.fromEntries(matrix.sites.map((site) => [site, usual]));
    return { ...row, cells: { ...everywhere, ...row.cells } };
  });
  return { ...matrix, rows };
}
