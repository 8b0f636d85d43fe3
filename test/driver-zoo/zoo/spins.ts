// A write loops forever, and blocks the thread.
import { animal } from './herd.ts';

export const driver = animal('spins', () => ({
  putInstance() {
    for (;;);
  },
}));
