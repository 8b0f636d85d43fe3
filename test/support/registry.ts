// Runs a registry in its own process: a lab, or a real ServiceCenter if SERVICECENTER_BIN names one.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as wait } from 'node:timers/promises';
import { realTime, type TestClock } from './clock/shared-clock.ts';
import { poll } from './poll.ts';
import { serviceCenterBinary, startServiceCenter } from './servicecenter.ts';
import { testProgram } from './syncer-program.ts';

export type RegistryKind = 'lab' | 'servicecenter';

export interface TestRegistry {
  readonly kind: RegistryKind;
  readonly url: string;
  readonly pid: number;
  /** Kills it, and starts it again after `downMs`, with or without its data. */
  restart(options: { readonly emptyData: boolean; readonly downMs: number }): Promise<void>;
  /** Pauses it (SIGSTOP): connections stay open, but nothing answers. */
  freeze(forMs: number): Promise<void>;
  /** Injects faults (daemon/lab/faults.ts). Only labs support this. */
  faults(request: object): Promise<void>;
  close(): Promise<void>;
}

/** Returns why registries of this kind cannot run here, or `undefined`. */
export function registryUnavailable(kind: RegistryKind): string | undefined {
  return kind === 'servicecenter' && 'missing' in serviceCenterBinary
    ? serviceCenterBinary.missing
    : undefined;
}

/** Starts a registry. `host` is its address, and `wrap` puts a lab on a host of `netns.ts`. Only a lab can follow a `clock`. */
export async function startRegistry(
  kind: RegistryKind,
  place: {
    readonly clock?: TestClock;
    readonly host?: string;
    /** Of a lab. The default is that of a ServiceCenter. */
    readonly maxInstances?: number;
    readonly wrap?: (command: readonly string[]) => readonly string[];
  } = {},
): Promise<TestRegistry> {
  return kind === 'lab' ? startLab(place) : startReal(place.host);
}

async function startLab(place: Parameters<typeof startRegistry>[1] = {}): Promise<TestRegistry> {
  const { clock = realTime } = place;
  const command = [process.execPath, testProgram('lab-process.ts'), place.host ?? '127.0.0.1'];
  if (place.maxInstances !== undefined) command.push(String(place.maxInstances));
  const [file = '', ...args] = place.wrap?.(command) ?? command;
  const child = spawn(file, args, {
    env: { ...process.env, TEST_CLOCK: clock.module },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const { pid = 0 } = child;
  const lines = createInterface({ input: child.stdout });
  const first = await Promise.race([
    once(lines, 'line') as Promise<[string]>,
    once(child, 'exit').then(() => Promise.reject(new Error('the lab did not start'))),
  ]);
  const url = first[0];
  const faults = async (request: object): Promise<void> => {
    const response = await fetch(`${url}/lab/faults`, {
      method: 'PUT',
      body: JSON.stringify(request),
    });
    if (!response.ok) throw new Error(`lab faults: ${await response.text()}`);
  };
  return {
    kind: 'lab',
    url,
    pid,
    async restart({ emptyData, downMs }) {
      await faults({ restart: { data: emptyData ? 'lose' : 'keep', downMs } });
      await clock.pass(downMs);
      await answers(url);
    },
    async freeze(forMs) {
      child.kill('SIGSTOP');
      clock.setFrozen(pid, true);
      await clock.pass(forMs);
      clock.setFrozen(pid, false);
      child.kill('SIGCONT');
    },
    faults,
    async close() {
      const exited = once(child, 'exit');
      child.kill('SIGTERM');
      if (process.platform !== 'win32') child.kill('SIGCONT');
      const patience = setTimeout(() => child.kill('SIGKILL'), 5_000);
      await exited;
      clearTimeout(patience);
    },
  };
}

async function startReal(host = '127.0.0.1'): Promise<TestRegistry> {
  const server = await startServiceCenter({ host });
  return {
    kind: 'servicecenter',
    url: server.address,
    get pid() {
      return server.pid ?? 0;
    },
    async restart({ emptyData, downMs }) {
      await server.end('kill');
      await wait(downMs);
      await server.begin({ emptyData });
    },
    async freeze(forMs) {
      server.freeze();
      await wait(forMs);
      server.thaw();
    },
    faults: () => Promise.reject(new Error('faults can only be injected into a lab')),
    close: () => server.close(),
  };
}

async function answers(url: string): Promise<void> {
  await poll(async () => {
    const response = await fetch(`${url}/v4/default/registry/version`, {
      signal: AbortSignal.timeout(10_000),
    });
    return response.ok ? true : undefined;
  }, 60_000);
}
