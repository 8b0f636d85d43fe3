// Writes a POSIX tar archive that cpio reads too, because minimal servers have no tar. The npm packages `tar` and
// `tar-stream` end their numbers with a space, which GNU cpio 2.13 refuses.

export interface ArchiveEntry {
  /** Relative, with forward slashes. */
  readonly name: string;
  readonly mode: number;
  /** A folder has none. */
  readonly content: Buffer | undefined;
}

const blockBytes = 512;

/** Everything belongs to root and has no date, so the same entries give the same archive. */
export function ustarArchive(entries: readonly ArchiveEntry[]): Buffer {
  const parts = entries.flatMap((entry) => {
    const { content = Buffer.alloc(0) } = entry;
    const padding = (blockBytes - (content.length % blockBytes)) % blockBytes;
    return [headerOf(entry), content, Buffer.alloc(padding)];
  });
  return Buffer.concat([...parts, Buffer.alloc(2 * blockBytes)]);
}

function headerOf({ name, mode, content }: ArchiveEntry): Buffer {
  const [, prefix = '', rest] = /^(?:([ -~]{1,154})\/)??([ -~]{1,99})$/.exec(name) ?? [];
  if (rest === undefined) throw new Error(`${name} is too long for a tar archive, or not ASCII`);
  const octal = (value: number, digits: number): string => value.toString(8).padStart(digits, '0');
  const fields = {
    name: [0, rest],
    mode: [100, octal(mode, 7)],
    uid: [108, octal(0, 7)],
    gid: [116, octal(0, 7)],
    size: [124, octal(content?.length ?? 0, 11)],
    mtime: [136, octal(0, 11)],
    checksum: [148, ' '.repeat(8)],
    type: [156, content === undefined ? '5' : '0'],
    magic: [257, 'ustar'],
    version: [263, '00'],
    prefix: [345, prefix],
  } as const;
  const header = Buffer.alloc(blockBytes);
  for (const [offset, text] of Object.values(fields)) header.write(text, offset);
  const sum = header.reduce((total, byte) => total + byte);
  header.write(`${octal(sum, 6)}\0`, fields.checksum[0]);
  return header;
}
