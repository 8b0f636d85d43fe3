// Who has changed which keys with `syncer config`. That command writes the file itself, also while no daemon runs, so it
// leaves a note beside the file. The note only holds until somebody else writes the file.

import { readFileSync } from 'node:fs';
import * as z from 'zod';
import type { Person } from '../../model/person.ts';
import { replaceConfig } from './replace.ts';
import { stampOf } from './watcher.ts';

/** By key. */
export type Authors = Readonly<Record<string, Person>>;

const noteSchema = z.object({
  stamp: z.string(),
  authors: z.record(z.string(), z.object({ name: z.string(), via: z.string(), role: z.string() })),
});

export function readAuthors(file: string): Authors {
  try {
    const { stamp, authors } = noteSchema.parse(
      JSON.parse(readFileSync(`${file}.authors`, 'utf8')),
    );
    return stamp === stampOf(file) ? authors : {};
  } catch {
    // Without a note, the author is unknown.
    return {};
  }
}

/** Call it right after the file was written. */
export function writeAuthors(file: string, authors: Authors): void {
  try {
    replaceConfig(`${file}.authors`, JSON.stringify({ stamp: stampOf(file), authors }), file);
  } catch {
    // The change itself has succeeded, and is recorded without its author.
  }
}
