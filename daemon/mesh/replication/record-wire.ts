// What the two halves of the hand-written codec for frames with records share. The codec exists because a snapshot may
// have 150,000 records. Property tests compare it with the generated codec byte by byte.

import type { BucketContent, RecordsContent } from './frames.ts';

export type RecordFrame = { readonly sequence: number } & (RecordsContent | BucketContent);

export const wire = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const;
export const low32 = 2 ** 32;

/** Returns the tag of a field. */
export function field(number: number, wireType: number): number {
  return (number << 3) | wireType;
}
