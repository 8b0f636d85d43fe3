import { mkdirSync } from 'node:fs';

/** Makes a directory and its missing parents, only for their owner. Throws the system's error. */
export function makeDirectory(directory: string): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
}
