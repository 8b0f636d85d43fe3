// Turns a list into a CSV or JSON file.

import {
  byteOrderMark,
  csvCell,
  csvOptions,
  type CsvValue,
  type ExportColumn,
} from '../../proto/text/csv.ts';
import { loadPart } from '../lib/load-part.ts';
import type { RowPage } from './table/data-table.ts';

export type ExportFormat = 'csv' | 'json';

export type { ExportColumn };

/** Receives the share of the work that is done, 0 to 1. */
export type Progress = (share: number) => void;

const mediaTypes = { csv: 'text/csv;charset=utf-8', json: 'application/json' };
/** Rows that are written between two frames of the page. */
const sliceRows = 2_000;

/** Returns the content of the file. */
export async function exportFile<Row>(
  format: ExportFormat,
  columns: readonly ExportColumn<Row>[],
  rows: readonly Row[],
  progress: Progress = () => undefined,
): Promise<Blob> {
  const { head, body, between, tail } =
    format === 'csv' ? await csvWriter(columns) : jsonWriter(columns);
  const parts = [head];
  for (let at = 0; at < rows.length; at += sliceRows) {
    if (at > 0) {
      progress(at / rows.length);
      await new Promise((resolve) => setTimeout(resolve));
      parts.push(between);
    }
    parts.push(body(rows.slice(at, at + sliceRows)));
  }
  return new Blob([...parts, tail], { type: mediaTypes[format] });
}

async function csvWriter<Row>(columns: readonly ExportColumn<Row>[]) {
  const { stringify } = await loadPart(import('csv-stringify/browser/esm/sync'));
  const lines = (records: (readonly string[])[]): string => stringify(records, csvOptions);
  return {
    head: byteOrderMark + lines([columns.map(({ title }) => csvCell(title))]),
    body: (rows: readonly Row[]) =>
      lines(rows.map((row) => columns.map(({ value }) => cellOf(value(row))))),
    between: '',
    tail: '',
  };
}

/** One or more versions, of which one has three parts. Unlike `1.10`, that is no number. */
const versions = /^(?=.*\d\.\d+\.\d)\d[\w.+-]*(?:, \d[\w.+-]*)*$/;
/** Except where dots separate thousands. */
const thousands = /^\d{1,3}(?:\.\d{3})+$/;

function cellOf(value: CsvValue): string {
  const text = Array.isArray(value) ? value.join(', ') : value;
  const isVersion = typeof text === 'string' && versions.test(text) && !thousands.test(text);
  return isVersion ? text : csvCell(value);
}

function jsonWriter<Row>(columns: readonly ExportColumn<Row>[]) {
  const objectOf = (row: Row): object =>
    Object.fromEntries(columns.map(({ id, value, json = value }) => [id, json(row) ?? null]));
  return {
    head: '[',
    body: (rows: readonly Row[]) =>
      rows.map((row) => `\n  ${JSON.stringify(objectOf(row))}`).join(),
    between: ',',
    tail: '\n]\n',
  };
}

const pageRows = 5_000;
/** Rows that are read again with the next page, because rows before them may have gone meanwhile. */
const overlapRows = 250;

/** Reads a whole sorted list from the daemon. A row that is there all the time is returned exactly once. */
export async function loadAllRows<Row>(
  load: (offset: number, limit: number) => Promise<RowPage<Row>>,
  keyOf: (row: Row) => string,
  progress: Progress,
): Promise<readonly Row[]> {
  const found = new Map<string, Row>();
  for (let offset = 0; ;) {
    const { rows, total } = await load(offset, pageRows);
    if (offset > 0 && !rows.slice(0, overlapRows).some((row) => found.has(keyOf(row)))) {
      // More rows have gone than the pages overlap.
      offset = Math.max(0, offset - pageRows / 2);
      continue;
    }
    for (const row of rows) found.set(keyOf(row), row);
    if (rows.length < pageRows) return [...found.values()];
    offset += pageRows - overlapRows;
    progress(offset / total);
  }
}
