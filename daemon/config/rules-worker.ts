// The thread of rules-in-worker.ts.

import { parentPort, workerData } from 'node:worker_threads';
import { loadRules } from './rules-file.ts';

const { text, file } = workerData as { readonly text: string; readonly file: string };
parentPort?.postMessage(loadRules(text, file));
