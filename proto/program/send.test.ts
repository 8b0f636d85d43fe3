import { expect, it } from 'vitest';
import { SyncerError } from '../errors.ts';
import type { Piece, Program } from './manifest.ts';
import { pieceBytes, sendFiles } from './send.ts';

const sizes = new Map([
  ['node', 2.5 * pieceBytes],
  ...Array.from({ length: 300 }, (_, at) => [`chunk-${at}`, 10] as const),
]);

/** A site whose connection breaks at these requests. A piece says only how long it is. */
function send(breaks: (request: number) => boolean) {
  const have = new Map<string, number>();
  let requests = 0;
  const program: Program = {
    version: '9.1.0',
    processor: 'x64',
    sha256: '',
    size: 0,
    read: async (ranges) => ranges.map((one) => ({ ...one, data: String(one.length) })),
  };
  async function sendProgram({ pieces }: { pieces: Piece[] }): Promise<void> {
    if (breaks(++requests)) throw new SyncerError('manage.interrupted', { site: 'lab' });
    expect(pieces.reduce((sum, { data }) => sum + Number(data), 0)).toBeLessThanOrEqual(pieceBytes);
    for (const { sha256, offset, data } of pieces) {
      expect(offset).toBe(have.get(sha256) ?? 0);
      have.set(sha256, offset + Number(data));
    }
  }
  const offer = async () => ({
    ranges: [...sizes].flatMap(([sha256, size]) => {
      const offset = have.get(sha256) ?? 0;
      return offset < size ? { sha256, offset, length: size - offset } : [];
    }),
  });
  return sendFiles({ daemon: { sendProgram } as never }, program, offer, () => undefined).then(
    () => ({ have, requests }),
  );
}

it('splits large files and joins small ones', async () => {
  expect(await send(() => false)).toEqual({ have: sizes, requests: 4 });
});

it('continues after each broken connection, as long as something arrives', async () => {
  expect((await send((request) => request % 3 !== 0)).have).toEqual(sizes);
  await expect(send((request) => request > 1)).rejects.toMatchObject({
    code: 'manage.interrupted',
  });
});
