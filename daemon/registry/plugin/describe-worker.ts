// Loads a driver's module, and sends its description.

import { workerData, type MessagePort } from 'node:worker_threads';
import { errorMessage } from '../../../proto/error-message.ts';
import { keepingAlive } from '../../support/keep-alive.ts';
import { loadDefinition } from './load-definition.ts';

const { url, flag, port } = workerData as {
  readonly url: string;
  readonly flag: Int32Array<SharedArrayBuffer>;
  readonly port: MessagePort;
};

const wake = (): void => {
  Atomics.store(flag, 0, 1);
  Atomics.notify(flag, 0);
};
// A module that calls `process.exit` ends only this thread, and `describe.ts` must not wait for it.
process.on('exit', wake);
try {
  const { description } = await keepingAlive(() => loadDefinition(url));
  port.postMessage({ description });
} catch (error) {
  port.postMessage({ message: errorMessage(error) });
}
wake();
