// What the product needs from an SQLite library. `open.ts` chooses between two.

export type Cell = string | number;

export interface OpenSettings {
  /** Throws if there is no file. */
  readonly readOnly?: boolean;
  /** How long a call waits while another process has locked the file. */
  readonly timeoutMs: number;
}

/** Rows are objects, with a key for each column. */
export interface Statement {
  run(...cells: Cell[]): unknown;
  get(...cells: Cell[]): unknown;
  all(...cells: Cell[]): unknown[];
}

export interface Database {
  exec(sql: string): void;
  prepare(sql: string): Statement;
  /** Sets or reads a pragma. Returns the first cell of the answer, if any. */
  pragma(text: string): unknown;
  /** Returns all rows of a table as arrays, read as they are taken. Commas separate the `columns`. */
  rows<Row extends readonly unknown[]>(table: string, columns: string): IterableIterator<Row>;
  /** Runs `work` as a transaction, or as a part of the present one. If it throws, its changes are undone. */
  transaction(work: () => void): void;
  close(): void;
}
