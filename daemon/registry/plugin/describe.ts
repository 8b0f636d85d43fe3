// Reads the description of an external driver in a thread that ends afterwards. Blocks until it is there, because the
// configuration is checked with it before anything else runs.

import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { errorMessage } from '../../../proto/error-message.ts';
import { readDescription } from './validation.ts';
import type { DriverDescription } from './definition.ts';
import type { DriverLocation } from './locate.ts';

/** A module that hangs while it loads delays the start by this time. */
const defaultLoadTimeoutMs = 20_000;

const workerUrl = new URL(
  import.meta.url.endsWith('.ts') ? './describe-worker.ts' : './describe-worker.js',
  import.meta.url,
);

/** Throws an error that names the driver, the mistake and the remedy. */
export function describeDriver(
  location: DriverLocation,
  loadTimeoutMs = defaultLoadTimeoutMs,
): DriverDescription {
  const flag = new Int32Array(new SharedArrayBuffer(4));
  const { port1, port2 } = new MessageChannel();
  const worker = new Worker(workerUrl, {
    name: 'driver-description',
    workerData: { url: location.url, flag, port: port2 },
    transferList: [port2],
    stdout: true,
    stderr: true,
  });
  worker.on('error', () => undefined);
  worker.unref();
  try {
    const woken = Atomics.wait(flag, 0, 0, loadTimeoutMs);
    const answer = (receiveMessageOnPort(port1) as { message: unknown } | undefined)?.message;
    if (typeof answer === 'object' && answer !== null) {
      if ('description' in answer) return readDescription(answer.description);
      if ('message' in answer) throw new Error(String(answer.message));
    }
    throw new Error(
      woken === 'timed-out'
        ? `it did not load within ${loadTimeoutMs / 1_000} s; it may be waiting for something at the top of its module`
        : 'it ended its thread while it was loading: a module only exports its driver',
    );
  } catch (error) {
    const reason = errorMessage(error);
    throw new Error(`driver '${location.wanted}': ${reason}`, { cause: error });
  } finally {
    port1.close();
    void worker.terminate();
  }
}
