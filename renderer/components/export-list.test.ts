import { expect, it } from 'vitest';
import { exportFile, loadAllRows, type ExportColumn } from './export-list.ts';

const name: ExportColumn<string> = { id: 'name', title: '名称', value: (row) => row };
const cellOf = async (text: string): Promise<string> =>
  (await (await exportFile('csv', [name], [text])).text()).slice('名称\r\n'.length, -2);

it('starts a CSV file with the mark by which Excel knows UTF-8', async () => {
  const file = await exportFile('csv', [name], ['订单']);
  expect(Buffer.from(await file.arrayBuffer())).toEqual(Buffer.from('\uFEFF名称\r\n订单\r\n'));
});

it.each(['=1+1', '+86', '-2', '@SUM(A1)', ' =A1', '＝A1'])(
  'disarms the formula %j',
  async (text) => {
    expect(await cellOf(text)).toBe(`'${text}`);
  },
);

it('disarms a formula in what some spreadsheets take for the next cell', async () => {
  expect(await cellOf('a;=A1')).toBe(`"a;'=A1"`);
  expect(await cellOf('a\n=A1')).toBe(`"a\n'=A1"`);
});

it.each([
  ...[
    '1.10',
    '007',
    '1-2',
    '10.100.200.101',
    '1/2',
    '10:30',
    '12e45',
    '50%',
    '12345678901234567890',
  ],
  ...['MARCH1', 'sept-2', '1 pm', '2026年1月', 'TRUE', '#N/A'],
])('keeps %j as text', async (text) => {
  expect(await cellOf(text)).toBe(`"=""${text}"""`);
});

it.each([
  'orders',
  'orders-2',
  'rest://10.0.0.1:8080',
  'may',
  'UP',
  '1.4.2',
  '1.0.0.12',
  '2.0.0-1',
])('leaves %j alone', async (text) => {
  expect(await cellOf(text)).toBe(text);
});

it('writes several versions as they are', async () => {
  expect(await cellOf('1.10, 1.4.2')).toBe('"1.10, 1.4.2"');
});

it('writes numbers, times, lists and unknown values, and JSON unchanged', async () => {
  const values = { text: '=1.10', count: -3, at: new Date(0), list: ['a', 'b'], none: undefined };
  const columns = Object.entries(values).map(([id, value]) => ({
    id,
    title: id,
    value: () => value,
  }));
  expect(await (await exportFile('csv', columns, [0])).text()).toBe(
    `text,count,at,list,none\r\n'=1.10,-3,1970-01-01T00:00:00.000Z,"a, b",\r\n`,
  );
  expect(JSON.parse(await (await exportFile('json', columns, [0])).text())).toEqual([
    { text: '=1.10', count: -3, at: '1970-01-01T00:00:00.000Z', list: ['a', 'b'], none: null },
  ]);
});

it.each([0, 4_001])('writes valid JSON of %d rows', async (length) => {
  const rows = Array.from({ length }, (_, at) => `s${at}`);
  const file = await exportFile('json', [name], rows);
  expect(JSON.parse(await file.text())).toEqual(rows.map((row) => ({ name: row })));
});

it.each([
  ['none', 0],
  ['a few', 100],
  ['thousands of', 3_000],
])('misses no row while %s earlier rows go', async (_, gone) => {
  const all = Array.from({ length: 12_000 }, (_, at) => at);
  let list = all;
  const shares: number[] = [];
  const load = async (offset: number, limit: number) => {
    const page = { rows: list.slice(offset, offset + limit), total: list.length };
    list = all.slice(gone);
    return page;
  };
  expect(await loadAllRows(load, String, (share) => shares.push(share))).toEqual(all);
  expect(shares.every((share) => share > 0 && share < 1)).toBe(true);
});
