// A server file that the desktop program has opened for the window.

import type { ProgramFacts } from '../../proto/ipc/contract.ts';
import type { Program } from '../../proto/program/manifest.ts';
import type { Host } from '../lib/host.ts';

export type Shell = NonNullable<Host['shell']>;
export type OpenedProgram = Program & ProgramFacts;

export async function openProgram(shell: Shell, which: 'own' | 'chosen'): Promise<OpenedProgram> {
  const facts = await shell.openProgram({ which });
  return {
    ...facts,
    read: (ranges) => shell.readProgram({ sha256: facts.sha256, ranges: [...ranges] }),
  };
}
