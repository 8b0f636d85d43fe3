// Shows that a long step of a build is still running. It prints whole lines, because the step's tools print their own.

import { Worker } from 'node:worker_threads';

/** Runs in a thread of its own, because many steps block the main one. */
const ticker = `
  const { workerData: title } = require('node:worker_threads');
  let seconds = 0;
  setInterval(() => require('node:fs').writeSync(2, title + ' … ' + (seconds += 10) + ' s\\n'), 10_000);`;

export async function step<Result>(title: string, run: () => Result): Promise<Awaited<Result>> {
  console.error(`${title} …`);
  // A closed terminal must not fail the build.
  const worker = new Worker(ticker, { eval: true, workerData: title }).on('error', () => undefined);
  try {
    return await run();
  } finally {
    await worker.terminate();
  }
}
