// The thread of rules-in-worker.ts.

import { parentPort, workerData } from 'node:worker_threads';
import { loadRules } from './rules-file.ts';

parentPort?.postMessage(loadRules(...(workerData as Parameters<typeof loadRules>)));
