import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import stringWidth from 'string-width';
import { harmless } from '../../proto/text/harmless.ts';
import { createStyle } from './style.ts';
import { renderTable } from './table.ts';
import { pad, truncate, truncateMiddle, wrap } from './width.ts';

const style = createStyle({ isTerminal: false, environment: {} });
const text = fc.string({ unit: fc.constantFrom('a', 'b', ' ', '注', '册', '，', 'é', '👩‍💻') });

describe('width', () => {
  it('counts a Chinese character as two columns, and combining marks as none', () => {
    expect(stringWidth('注册中心')).toBe(8);
    expect(stringWidth('e\u0301')).toBe(1);
    expect(stringWidth('👩‍💻')).toBe(2);
  });

  it.each([
    ['bei\u200Bjing', 'bei�jing'],
    ['\u202Egnijieb', '�gnijieb'],
    ['上\u200D海\uFE0F', '上�海�'],
    ['👩‍💻 ❤️ 注册', '👩‍💻 ❤️ 注册'],
    ['a\u2028b\u001B[2J', 'a b [2J'],
  ])('shows what is invisible in %j', (typed, shown) => expect(harmless(typed)).toBe(shown));

  it('cuts to at most the given width, and fills to exactly that', () => {
    fc.assert(
      fc.property(text, fc.nat(40), (value, columns) => {
        for (const cut of [truncate(value, columns), truncateMiddle(value, columns)]) {
          expect(stringWidth(cut)).toBeLessThanOrEqual(columns);
          expect(stringWidth(pad(cut, columns, 'left'))).toBe(columns);
        }
      }),
    );
  });

  it('cuts a name in the middle, so that its end stays readable', () => {
    expect(truncateMiddle('vm-127.0.0.1-40190', 15)).toBe('vm-127.…1-40190');
    expect(truncateMiddle('orders', 15)).toBe('orders');
  });

  it('begins no line with a Chinese comma or full stop', () => {
    expect(wrap('同步实例继续续约。再说', 16)).toEqual(['同步实例继续续', '约。再说']);
  });

  it('breaks lines without losing a word', () => {
    fc.assert(
      fc.property(text, fc.integer({ min: 10, max: 40 }), (value, columns) => {
        const lines = wrap(value, columns);
        const bare = (whole: string): string => whole.replaceAll(' ', '');
        expect(bare(lines.join(''))).toBe(bare(value));
      }),
    );
    expect(wrap('one two three four', 9)).toEqual(['one two', 'three', 'four']);
    expect(wrap('注册中心已停止', 8)).toEqual(['注册中心', '已停止']);
  });
});

describe('a table', () => {
  const columns = [
    { title: 'NAME', cell: (row: readonly string[]) => row[0] ?? '' },
    { title: '状态', cell: (row: readonly string[]) => row[1] ?? '' },
    { title: 'WIDE', wide: true, cell: (row: readonly string[]) => row[2] ?? '' },
  ];

  it('fits its columns, whatever the content', () => {
    const rows = fc.array(fc.tuple(text, text, text), { maxLength: 5 });
    fc.assert(
      fc.property(rows, fc.integer({ min: 20, max: 100 }), (content, width) => {
        const lines = renderTable(content, columns, { columns: width, wide: false, style });
        expect(lines).toHaveLength(content.length + 1);
        for (const line of lines) expect(stringWidth(line)).toBeLessThanOrEqual(width);
      }),
    );
  });

  it('shows every column uncut on request', () => {
    const row = ['n'.repeat(50), 's'.repeat(50), 'w'.repeat(50)];
    const lines = renderTable([row], columns, { columns: 80, wide: true, style });
    expect(lines[1]).toBe(row.join('  '));
  });
});

describe('a table that is too wide', () => {
  const rows = ['8080', '8081'].map((port) => `rest://10.91.0.46:${port}`);
  const render = (columns: number) =>
    renderTable(
      rows,
      [
        { title: 'ENDPOINT', cell: (endpoint) => endpoint },
        { title: 'LEASE', spare: true, cell: () => '23 h 59 min' },
      ],
      { columns, wide: false, style },
    ).slice(1);

  it('leaves out a spare column before it cuts another', () => {
    expect(render(35)[0]).toBe('rest://10.91.0.46:8080  23 h 59 min');
    expect(render(34)).toEqual(rows);
  });

  it('keeps the end of an address', () => {
    expect(render(16)).toEqual(['rest://….46:8080', 'rest://….46:8081']);
  });
});
