// Finds what a translation did not read, so that no key is dropped silently, not even one of a later version. Pure.

import type { Fields } from './documents.ts';

interface Tracked<Value> {
  /** Stands in for the original, and records which keys are read, at any depth. */
  readonly fields: Value;
  /** Returns the dotted paths of the outermost keys that have a value and were not read. */
  readonly unread: () => readonly string[];
}

export function tracked<Value extends object>(original: Value, path = ''): Tracked<Value> {
  const read = new Map<string, Tracked<object> | undefined>();
  const pathOf = (key: string): string => {
    if (Array.isArray(original)) return `${path}[${key}]`;
    return path === '' ? key : `${path}.${key}`;
  };
  const fields = new Proxy(original, {
    get(target, key) {
      const value: unknown = Reflect.get(target, key);
      if (typeof key === 'symbol') return value;
      if (!read.has(key)) {
        const isNested = typeof value === 'object' && value !== null;
        read.set(key, isNested ? tracked(value, pathOf(key)) : undefined);
      }
      return read.get(key)?.fields ?? value;
    },
  });
  const unread = (): readonly string[] => {
    // An object stands where a text was expected.
    if (read.size === 0 && path !== '') return isEmpty(original) ? [] : [path];
    return Object.entries(original as Fields).flatMap(([key, value]) => {
      if (read.has(key)) return read.get(key)?.unread() ?? [];
      return isEmpty(value) ? [] : [pathOf(key)];
    });
  };
  return { fields, unread };
}

function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null || value === '') return true;
  return typeof value === 'object' && Object.keys(value).length === 0;
}
