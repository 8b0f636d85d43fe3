// Tokens, keys and certificates, which a kubeconfig contains or names by their path.

import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { decodeText } from '../../../../proto/text/decode-text.ts';
import { readPem } from '../../../support/pem-file.ts';

/** A string, or a file that contains it and may be renewed. `otherwise` replaces a missing file. */
export type Material =
  | { readonly text: string }
  | { readonly file: string; readonly otherwise?: string | undefined };

/** Inline data has precedence over a file. */
export function material<Name extends string>(
  from: Readonly<Partial<Record<Name | `${Name}-data`, unknown>>>,
  name: Name,
  folder: string,
): Material | undefined {
  const data = from[`${name}-data`];
  if (typeof data === 'string') return { text: Buffer.from(data, 'base64').toString('utf8') };
  const file = from[name];
  return typeof file === 'string' ? { file: resolve(folder, file) } : undefined;
}

export function readToken(from: Material | undefined): string | undefined {
  if (from === undefined || 'text' in from) return from?.text.trim();
  try {
    return decodeText(readFileSync(from.file), from.file).trim() || from.otherwise;
  } catch (error) {
    if (from.otherwise === undefined) throw error;
    return from.otherwise;
  }
}

export function pemOf(from: Material | undefined): string | undefined {
  return from === undefined || 'text' in from ? from?.text : readPem(from.file);
}
