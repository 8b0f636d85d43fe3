// Reads rules in a worker thread. Parsing YAML can take seconds, and much longer for a text that was made for it.

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { errorCode } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { LoadedRules } from './rules-file.ts';

/** 10,000 rules in 4 MiB take a tenth of both. */
const [timeoutMs, maxHeapMb] = [30_000, 1_024] as const;

const workerUrl = new URL(
  import.meta.url.endsWith('.ts') ? './rules-worker.ts' : './rules-worker.js',
  import.meta.url,
);

/** Like `loadRules`. Rejects with `request.too-slow`, or when `signal` is aborted. */
export async function loadRulesInWorker(
  text: string,
  file: string,
  signal: AbortSignal,
  mayHaveSettings = false,
): Promise<LoadedRules> {
  signal.throwIfAborted();
  const worker = new Worker(workerUrl, {
    name: 'rules',
    workerData: [text, file, mayHaveSettings],
    resourceLimits: { maxOldGenerationSizeMb: maxHeapMb },
  });
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    const [loaded] = (await once(worker, 'message', {
      signal: AbortSignal.any([signal, timeout]),
    })) as [LoadedRules];
    return loaded;
  } catch (error) {
    const isTooBig = errorCode(error) === 'ERR_WORKER_OUT_OF_MEMORY';
    if (!timeout.aborted && !isTooBig) throw error;
    throw new SyncerError('request.too-slow', { seconds: timeoutMs / 1_000 }, error);
  } finally {
    worker.on('error', () => undefined);
    await worker.terminate();
  }
}
