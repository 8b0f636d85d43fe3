// What the signature of an upgrade covers. Released syncers read it, so later versions may only add fields.

import * as z from 'zod';
import type { FileRange } from '../gen/syncer/control/v1/upgrade.ts';
import { compareVersions } from '../versions.ts';

export const product = 'servicecenter-syncer';
export const largestFileBytes = 512 * 1024 * 1024;

export const sha256 = z.string().regex(/^[0-9a-f]{64}$/);

/** Printable ASCII, and no step that leaves the folder. */
const plainPath = z
  .string()
  .max(255)
  .refine(
    (path) => path.split('/').every((step) => /^(?!\.\.?$)[ -[\]-~]+$/.test(step)),
    'not a plain relative path',
  );

export const manifestSchema = z.object({
  product: z.literal(product),
  /** It names a folder. */
  version: z.string().regex(/^\d{1,9}\.\d{1,9}\.\d{1,9}(?:-[\w.]{1,40})?$/),
  processor: z.string().max(20),
  /** Of `state.db`. */
  storeFormat: z.int(),
  files: z
    .array(
      z.object({
        path: plainPath,
        size: z.int().min(0).max(largestFileBytes),
        sha256,
        executable: z.boolean(),
      }),
    )
    .max(20_000),
});

export type Manifest = z.infer<typeof manifestSchema>;
export type ProgramFile = Manifest['files'][number];

/** A server file, wherever it is read: the window has no access to files. */
export interface Program {
  readonly version: string;
  readonly processor: string;
  /** Of the whole server file. */
  readonly sha256: string;
  readonly size: number;
  /** Takes ranges of the whole file, or of the files in it. */
  read(ranges: readonly FileRange[]): Promise<Piece[]>;
}

/** A `FilePiece` with its data in Base64. */
export interface Piece {
  readonly sha256: string;
  readonly offset: number;
  readonly data: string;
}

/** Unlike `compareVersions`, it puts a release after its previews. */
export function isNewer(version: string, than: string): boolean {
  const byNumbers = compareVersions(version, than);
  if (byNumbers !== 0) return byNumbers > 0;
  const [preview, other] = [version, than].map((one) => one.split('-')[1]);
  if (other === undefined) return false;
  return preview === undefined || preview.localeCompare(other, 'en', { numeric: true }) > 0;
}
