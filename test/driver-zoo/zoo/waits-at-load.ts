// Waits at the top of its module, for a timer that does not keep its thread alive.
import { setTimeout } from 'node:timers/promises';

export * from './behaves.ts';

await setTimeout(100, undefined, { ref: false });
