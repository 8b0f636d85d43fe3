// The cells of a CSV file. Names come from other machines, so a spreadsheet must neither run nor convert them.

/** A string stays text in a spreadsheet, a `Date` is written in UTC, and `undefined` is unknown. */
export type CsvValue = string | number | boolean | Date | readonly string[] | undefined;

export interface ExportColumn<Row> {
  /** The key in JSON, which is the same in all languages. */
  readonly id: string;
  /** The heading in CSV. */
  readonly title: string;
  readonly value: (row: Row) => CsvValue;
  /** The value in JSON, if `value` is translated. */
  readonly json?: (row: Row) => CsvValue;
}

/** The options of csv-stringify. */
export const csvOptions = { record_delimiter: 'windows', quoted_match: /[\r\n\t;]/ } as const;
/** Without it, Excel reads a CSV file in the encoding of the system. */
export const byteOrderMark = '\uFEFF';

export function csvCell(value: CsvValue): string {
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
