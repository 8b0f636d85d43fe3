// Starts real Dubbo applications. They know nothing about syncers.

import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import { freePort } from '../../../support/free-port.ts';
import { startJavaProcess } from '../../../support/java-process.ts';
import type { Host } from '../../../support/netns.ts';
import { poll } from '../../../support/poll.ts';

/** The Maven project and profile of each release. That of 2.6 has only the client of ZooKeeper. */
const projects = {
  '3.3': ['dubbo/', ''],
  '2.7': ['dubbo/', 'dubbo-2'],
  '2.6': ['dubbo-2.6/', ''],
} as const;

interface Api {
  readonly interface: string;
  /** `1.0.0` by default. */
  readonly version?: string;
  readonly group?: string;
}

interface Provided extends Api {
  /** The answer to every call. */
  readonly text: string;
  /** Parameters of its URL, also those of methods: `{ 'createOrder.retries': '0' }`. */
  readonly parameters?: Readonly<Record<string, string>>;
  /** Dubbo 2.6: version and group are set in `<dubbo:provider>`. */
  readonly asDefaults?: boolean;
}

export interface DubboOptions {
  /** `zookeeper://127.0.0.1:2181` or `nacos://127.0.0.1:8848`, with parameters if needed. */
  readonly registry: string;
  /** The name of the application. */
  readonly name: string;
  /** `3.3` by default. */
  readonly release?: keyof typeof projects;
  /** `dubbo.registry.group`. */
  readonly group?: string;
  /** Dubbo 3: `all` by default. For the application level of 2.7, add `?registry-type=service` to `registry`. */
  readonly registerMode?: 'all' | 'interface' | 'instance';
  /** System properties, such as `dubbo.application.service-discovery.migration`. */
  readonly properties?: Readonly<Record<string, string>>;
  /** The port for operators' commands, such as `offline`. Not for Dubbo 2.6. */
  readonly qosPort?: number;
  /** It runs there, and registers that address. By default, it stays on loopback. */
  readonly host?: Host;
  /** Another address of this machine, instead of loopback. Not for Dubbo 2.6. */
  readonly address?: string;
  readonly port?: number;
  readonly provides?: readonly Provided[];
}

interface Directory {
  readonly level: 'interface' | 'application';
  /** The parameters of the providers, by `host:port`. */
  readonly providers: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

export interface DubboApplication {
  /** The `host:port` of its providers. */
  readonly address: string;
  /** Makes one call, and returns the answer. */
  call(api: Api | string): Promise<string>;
  /** Makes 40 calls, and returns the different answers, sorted. Rejects if a call fails. */
  answers(api: Api | string): Promise<readonly string[]>;
  /** Repeats the calls until all of these providers answer, and no others. */
  untilAnswers(api: Api | string, texts: readonly string[]): Promise<void>;
  /** Returns where its consumer looks for providers, and what it has found. Not for Dubbo 2.6. */
  directory(api: Api | string): Promise<Directory>;
  /** Deregisters and ends, as on SIGTERM. Not for Dubbo 2.6. */
  shutDown(): Promise<void>;
  close(): Promise<void>;
}

const limitMs = 90_000;
/** Enough for a load balancer to choose each of a few providers. */
const manyTimes = 40;

/** Resolves when the application has started. */
export async function startDubbo(options: DubboOptions): Promise<DubboApplication> {
  const { release = '3.3', registerMode, host } = options;
  const [folder, profile] = projects[release];
  const port = options.port ?? (await freePort());
  const properties = { ...options.properties };
  if (registerMode !== undefined) properties['dubbo.application.register-mode'] = registerMode;
  const java = await startJavaProcess(
    fileURLToPath(new URL(folder, import.meta.url)),
    [JSON.stringify({ ...options, port, properties })],
    profile,
    host,
  );
  const ask = (command: string, api: Api | string, times = manyTimes): Promise<unknown> =>
    java.ask(command, { api: typeof api === 'string' ? { interface: api } : api, times }, limitMs);
  const answers = async (api: Api | string): Promise<readonly string[]> =>
    [...new Set((await ask('call', api)) as readonly string[])].sort();
  return {
    address: `${host?.address ?? options.address ?? '127.0.0.1'}:${port}`,
    call: async (api) => String(await ask('call', api, 1)),
    answers,
    async untilAnswers(api, texts) {
      const check = async (): Promise<true> => {
        expect(await answers(api)).toEqual(texts.toSorted());
        return true;
      };
      await poll(check, limitMs, 500);
    },
    directory: async (api) => (await ask('directory', api)) as Directory,
    async shutDown() {
      await java.ask('shut-down', {}, limitMs);
      await java.close();
    },
    close: () => java.close(),
  };
}
