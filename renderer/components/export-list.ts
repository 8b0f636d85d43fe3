// Turns a list into a CSV or JSON file. Names come from other machines, so a spreadsheet must neither run nor convert them.

import { loadPart } from '../lib/load-part.ts';
import type { RowPage } from './data-table.ts';

export type ExportFormat = 'csv' | 'json';

/** A string stays text in a spreadsheet, a `Date` is written in UTC, and `undefined` is unknown. */
type ExportValue = string | number | boolean | Date | readonly string[] | undefined;

export interface ExportColumn<Row> {
  /** The key in JSON, which is the same in all languages. */
  readonly id: string;
  /** The heading in CSV. */
  readonly title: string;
  readonly value: (row: Row) => ExportValue;
}

/** Receives the share of the work that is done, 0 to 1. */
export type Progress = (share: number) => void;

const mediaTypes = { csv: 'text/csv;charset=utf-8', json: 'application/json' };
/** Without it, Excel reads a CSV file in the encoding of the system. */
const byteOrderMark = '\uFEFF';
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
  const lines = (records: (readonly string[])[]): string =>
    stringify(records, { record_delimiter: 'windows', quoted_match: /[\r\n\t;]/ });
  return {
    head: byteOrderMark + lines([columns.map(({ title }) => asText(title))]),
    body: (rows: readonly Row[]) =>
      lines(rows.map((row) => columns.map(({ value }) => csvCell(value(row))))),
    between: '',
    tail: '',
  };
}

function jsonWriter<Row>(columns: readonly ExportColumn<Row>[]) {
  const objectOf = (row: Row): object =>
    Object.fromEntries(columns.map(({ id, value }) => [id, value(row) ?? null]));
  return {
    head: '[',
    body: (rows: readonly Row[]) =>
      rows.map((row) => `\n  ${JSON.stringify(objectOf(row))}`).join(),
    between: ',',
    tail: '\n]\n',
  };
}

function csvCell(value: ExportValue): string {
  if (value === undefined) return '';
  if (value instanceof Date) return value.toISOString();
  if (typeof value === 'object') return asText(value.join(', '));
  return typeof value === 'string' ? asText(value) : String(value);
}

/** The start of a formula. In many countries Excel also starts a new cell after a semicolon or a line end. */
const formula = /(^|[;\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g;
/** The letters that may occur in a number, a date or a time. */
const numberWords =
  /jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?|[ap]m?|[etz年月日时分秒]/gi;
/** The longest text that Excel accepts inside a formula. */
const maxLiteralLength = 255;

/** Returns a cell that a spreadsheet shows as this text. */
function asText(text: string): string {
  const escaped = text.replaceAll(formula, "$1'");
  if (escaped !== text || !wouldBeConverted(text)) return escaped;
  // Quotes alone do not help: a spreadsheet turns "007" into 7 as well.
  return text.length > maxLiteralLength || /["\p{Cc};]/u.test(text) ? `'${text}` : `="${text}"`;
}

function wouldBeConverted(text: string): boolean {
  if (/^\s*(?:true|false|#[\w/]+[!?]?)\s*$/i.test(text)) return true;
  return /\p{Nd}/u.test(text) && !/\p{L}/u.test(text.replaceAll(numberWords, ''));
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
