// What the program remembers between its starts. It is not in the settings, which people export to other machines.

import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { replaceFile } from '../../proto/system/replace-file.ts';

const schema = z
  .object({
    /** Of the main window while it is not maximised. */
    bounds: z.object({
      x: z.int32(),
      y: z.int32(),
      width: z.int32().positive(),
      height: z.int32().positive(),
    }),
    isMaximized: z.boolean(),
    /** The route with its query, such as `site?name=beijing`. */
    page: z.string(),
    /** The value of `startAtLogin` that was last passed to the system. */
    appliedLogin: z.boolean(),
  })
  .partial();

type Values = z.output<typeof schema>;

export interface SavedState {
  readonly values: Values;
  /** Never throws. */
  save(changes: Values): void;
}

export function openSavedState(file: string): SavedState {
  let values: Values = {};
  try {
    values = schema.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    // A missing or damaged file means the defaults.
  }
  return {
    get values() {
      return values;
    },
    save(changes) {
      const before = JSON.stringify(values);
      values = { ...values, ...changes };
      const text = JSON.stringify(values);
      try {
        if (text !== before) replaceFile(file, text);
      } catch {
        // The program works without it.
      }
    },
  };
}
