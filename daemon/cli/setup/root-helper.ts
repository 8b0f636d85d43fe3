// `sudo syncer setup` becomes the service's user (../../config/service-user.ts). A second process stays root, for the five steps
// that need it. It takes no arguments from the first, so whoever controls that one can do no more than those steps.

import { fork } from 'node:child_process';
import { on, once } from 'node:events';
import { asSyncerError, SyncerError } from '../../../proto/errors.ts';
import type { Environment } from '../../../proto/service/paths.ts';
import type { SystemService } from '../../../proto/service/service.ts';
import { keysFile, pinKeys } from '../../upgrade/installation.ts';
import { planProxy } from './proxy.ts';

/** Marks the helper, and has the value of `--proxy`, which must not be in the list of processes. */
const helperVariable = 'SETUP_HELPER_PROXY';
const keysVariable = 'SETUP_HELPER_KEYS';

type Step = 'enable' | 'start' | 'stop' | 'save-proxy' | 'pin-keys';
interface Answer {
  readonly isChanged?: boolean;
  readonly error?: Pick<SyncerError, 'code' | 'parameters'>;
}

export interface ServiceToSetUp extends SystemService {
  /** Only if this process will not be able to. */
  readonly saveProxy?: () => Promise<unknown>;
  /** Only for root. Returns whether a key was new. */
  readonly pinKeys?: () => Promise<boolean>;
}

export function startRootHelper(
  service: SystemService,
  { proxy = '', keys }: { readonly proxy: string | undefined; readonly keys: readonly string[] },
  environment: Environment,
): ServiceToSetUp & { close(): void } {
  const child = fork(process.argv[1] ?? '', ['setup'], {
    env: { ...environment, [helperVariable]: proxy, [keysVariable]: keys.join() },
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const gone: readonly Answer[] = [{ error: new SyncerError('setup.interrupted') }];
  const ended = once(child, 'exit').then(
    () => gone,
    () => gone,
  );
  const ask = async (step: Step): Promise<boolean> => {
    child.send(step, () => undefined);
    const [{ error, isChanged }] = (await Promise.race([once(child, 'message'), ended])) as [
      Answer,
    ];
    if (error !== undefined) throw new SyncerError(error.code, error.parameters);
    return isChanged === true;
  };
  return {
    ...service,
    enable: () => ask('enable'),
    start: () => ask('start').then(() => undefined),
    stop: () => ask('stop').then(() => undefined),
    saveProxy: () => ask('save-proxy'),
    pinKeys: () => ask('pin-keys'),
    close() {
      if (child.connected) child.disconnect();
    },
  };
}

export function isRootHelper(environment: Environment): boolean {
  return environment[helperVariable] !== undefined && process.send !== undefined;
}

/** Resolves when the command has ended. */
export async function serveAsRootHelper(
  service: SystemService,
  environment: Environment,
): Promise<void> {
  const typed = environment[helperVariable];
  const proxy = typed === '' ? undefined : typed;
  const steps = new Map<Step, () => unknown>([
    ['enable', () => service.enable()],
    ['start', () => service.start()],
    ['stop', () => service.stop()],
    ['save-proxy', () => planProxy(proxy, environment, service.environmentFile).save?.()],
    [
      'pin-keys',
      () => pinKeys(keysFile(environment), environment[keysVariable]?.match(/[^,]+/g) ?? []),
    ],
  ]);
  const answer = (message: Answer) => process.send?.(message, () => undefined);
  if (!process.connected) return;
  for await (const message of on(process, 'message', { close: ['disconnect'] })) {
    try {
      answer({ isChanged: (await steps.get((message as [Step])[0])?.()) === true });
    } catch (thrown) {
      const { code, parameters } = asSyncerError(thrown);
      answer({ error: { code, parameters } });
    }
  }
}
