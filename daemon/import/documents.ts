// Reads YAML and JSON as people save them, and picks values from the result. Numbers and booleans stay texts, so that
// a password such as `012345` survives.

import { LineCounter, parseAllDocuments } from 'yaml';
import { SyncerError } from '../../proto/errors.ts';
import { asTyped, checkAliases, toPlainData, withPlainBlanks } from '../config/yaml-document.ts';
import { yamlCause } from '../support/yaml-cause.ts';
import { checkRoughSize, checkValueCount } from './size-limit.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** Returns all documents of a text. Throws a `SyncerError`, which quotes no value of the text. */
export function documentsIn(text: string, source: string): readonly unknown[] {
  checkRoughSize(text, source);
  const plain = withPlainBlanks(text.replaceAll('\r\n', '\n'));
  const isJson = /^(?:\s*(?:\/\/|#).*\n)*\s*(?:\{|\/\*)/.test(plain);
  const yaml = isJson ? asYaml(plain) : plain;
  checkValueCount(yaml, source);
  const lineCounter = new LineCounter();
  const options = { lineCounter, prettyErrors: false, uniqueKeys: false, merge: true };
  let line = 1;
  try {
    const documents = parseAllDocuments(yaml, { ...options, logLevel: 'error' });
    return documents.map((document): unknown => {
      const [error] = document.errors;
      line = lineCounter.linePos(error?.pos[0] ?? document.range[0]).line;
      if (error !== undefined) throw error;
      checkAliases(document, lineCounter, source);
      asTyped(document);
      return toPlainData(document.contents, document, lineCounter, source);
    });
  } catch (thrown) {
    if (thrown instanceof SyncerError) throw thrown;
    throw new SyncerError('import.syntax', { source, line, reason: yamlCause(thrown) });
  }
}

/** Removes comments, which the manual of polaris-sync has in its JSON, and separates objects that follow each other. */
function asYaml(json: string): string {
  return json.replaceAll(/"(?:[^"\\\n]|\\.)*"|(?<!:)\/\/.*|\/\*[^]*?\*\/|\}\s*(?=\{)/g, (found) => {
    if (found.startsWith('"')) return found;
    return found.startsWith('}') ? '}\n--- ' : found.replaceAll(/[^\n]/g, '');
  });
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function fieldsOf(value: unknown): Fields {
  return isFields(value) ? value : {};
}

/** A single value counts as a list of one. */
export function listOf(value: unknown): readonly unknown[] {
  if (value === undefined || value === null) return [];
  return Array.isArray(value) ? value : [value];
}

export function textOf(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
}

/** Helm reads YAML 1.1, in which `no` and `off` are false. Throws `import.wrong-value`. */
export function flagOf(value: unknown, key: string, fallback: boolean): boolean {
  if (value === undefined || value === null) return fallback;
  const word = textOf(value).trim();
  if (/^(?:true|yes|on|y)$/i.test(word)) return true;
  if (/^(?:false|no|off|n)$/i.test(word)) return false;
  throw new SyncerError('import.wrong-value', { key, value: word, expected: 'true, false' });
}

/** Returns the objects with this key, at any depth: charts, releases and ConfigMaps wrap what is looked for. */
export function objectsWith(key: string, value: unknown, depth = 8): readonly Fields[] {
  if (depth === 0 || typeof value !== 'object' || value === null) return [];
  if (Object.hasOwn(value, key)) return [fieldsOf(value)];
  return Object.values(value).flatMap((inner) => objectsWith(key, inner, depth - 1));
}
