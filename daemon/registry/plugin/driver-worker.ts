// Runs in the driver's own thread: creates the driver, passes calls to it, and sends its reports. Nothing else of the
// syncer runs here, so a fault of the driver harms only itself.

import { parentPort, workerData } from 'node:worker_threads';
import type { RegistryChange, RegistryCondition } from '../driver.ts';
import { loadClock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { keepingAlive } from '../../support/keep-alive.ts';
import { systemRandom } from '../../support/random.ts';
import { errorTextOf, type PluginDriver } from './definition.ts';
import { loadDefinition } from './load-definition.ts';
import { completeOptions } from './option-values.ts';
import type { Command, WorkerSettings } from './commands.ts';

/** Items per message. The syncer's thread is blocked while it validates one. */
const frameItems = 2_000;
/** How often to send `facts()`, besides after each change and condition. */
const factsEveryMs = 1_000;

const port = parentPort;
const settings = workerData as WorkerSettings;
if (port === null) throw new Error('a driver runs in a thread of its own');

const post = (message: unknown): void => port.postMessage(message);

function describeError(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
}

function createLogger(): Logger {
  const log =
    (level: string): Logger['info'] =>
    (fields, message) => {
      const { err, ...rest } = fields as { err?: unknown };
      const more = err === undefined ? '' : `: ${describeError(err)}`;
      const shown = Object.keys(rest).length === 0 ? '' : ` ${JSON.stringify(rest)}`;
      post({ type: 'log', level, message: `${message}${more}${shown}`.slice(0, 4_000) });
    };
  const logger: Logger = {
    debug: log('debug'),
    info: log('info'),
    warn: log('warn'),
    error: log('error'),
    child: () => logger,
  };
  return logger;
}

async function createDriver(): Promise<PluginDriver> {
  const { definition, description } = await loadDefinition(settings.url);
  return definition.create(completeOptions(description, settings.options), {
    clock: await loadClock(settings.clockModule),
    random: systemRandom,
    logger: createLogger(),
    registry: settings.registry,
    errorText: errorTextOf(description),
  });
}

function serve(driver: PluginDriver): void {
  const calls = new Map<number, AbortController>();
  let changes = 0;
  const sendFacts = (): void =>
    post({ type: 'facts', facts: driver.facts(), witnesses: driver.witnesses?.() });
  const observer = {
    changed(change: RegistryChange) {
      // First, so that the registry's identity is known before its content, and the markers cover what is exported.
      sendFacts();
      for (const frame of splitIntoFrames(change, changes)) post(frame);
      changes += 1;
    },
    condition(condition: RegistryCondition) {
      post({ type: 'condition', condition });
      sendFacts();
    },
  };
  port?.on('message', (command: Command) => {
    switch (command.type) {
      case 'start':
        driver.start(observer, command.memory);
        setInterval(sendFacts, factsEveryMs).unref();
        break;
      case 'stop-waiting':
        driver.stopWaiting?.();
        break;
      case 'wake':
        driver.wake();
        break;
      case 'ping':
        post({ type: 'pong', id: command.id });
        break;
      case 'cancel':
        calls.get(command.id)?.abort(new Error('the syncer no longer wants it'));
        break;
      case 'call': {
        const abort = new AbortController();
        calls.set(command.id, abort);
        const method = driver[command.method] as (...args: readonly unknown[]) => Promise<unknown>;
        void (async () => method.call(driver, ...command.args, abort.signal))()
          .then(
            (result) => post({ type: 'result', id: command.id, result }),
            (error: unknown) =>
              post({ type: 'threw', id: command.id, message: describeError(error) }),
          )
          .catch((error: unknown) => {
            // The result cannot be sent, for example because it contains a function.
            post({ type: 'threw', id: command.id, message: describeError(error) });
          })
          .finally(() => calls.delete(command.id));
        break;
      }
      case 'stop':
        void (async () => driver.stop())()
          .catch((error: unknown) => {
            post({ type: 'log', level: 'warn', message: `stop failed: ${describeError(error)}` });
          })
          .finally(() => post({ type: 'stopped' }));
        break;
    }
  });
  post({ type: 'made' });
  sendFacts();
}

/** Splits a change into messages of limited size. The last one has `last: true`. */
function* splitIntoFrames(change: RegistryChange, number: number): Generator<object> {
  const { seenAtMs, kept, doubted } = change;
  const rest = {
    services: [...change.services],
    instances: [...change.instances],
    removedInstances: [...change.removedInstances],
    removedServices: [...change.removedServices],
  };
  const left = (): number => Object.values(rest).reduce((sum, items) => sum + items.length, 0);
  do {
    const part = {
      services: rest.services.splice(0, frameItems),
      instances: rest.services.length > 0 ? [] : rest.instances.splice(0, frameItems),
      removedInstances:
        rest.instances.length > 0 ? [] : rest.removedInstances.splice(0, frameItems),
      removedServices:
        rest.removedInstances.length > 0 ? [] : rest.removedServices.splice(0, frameItems),
    };
    const last = left() === 0;
    yield { type: 'frame', change: number, last, ...part, seenAtMs, kept, doubted };
    if (last) return;
  } while (true);
}

try {
  serve(await keepingAlive(createDriver));
} catch (error) {
  post({ type: 'not-made', stage: 'load', message: describeError(error) });
}
