// A Spring Cloud provider and consumer move from a real Eureka to a real Nacos while calls go on. The commands and the
// settings are those of docs/move.md, and all caches keep their default times, so this takes six minutes.
// TEST_SHORT_CACHES=1 divides those times, and the waits of the manual, by ten.

import { exec } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import { freePort } from '../../support/free-port.ts';
import { javaMissing, startJavaProcess, type JavaProcess } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { syncerProgram } from '../../support/syncer-program.ts';
import { startEureka } from '../eureka/eureka-server.ts';
import { springCloudFolder } from '../kinds/clients/spring-cloud.ts';
import { startNacos } from '../nacos/nacos-server.ts';
import { eurekaMissing, nacosMissing } from '../servers/servers.ts';

const skipped = skipNote(eurekaMissing ?? nacosMissing ?? javaMissing);
/** Only reached if something never happens, even on a busy machine. */
const limitMs = 300_000;
const speed = process.env.TEST_SHORT_CACHES === '1' ? 10 : 1;

function blocksOf(page: string, language: string): string[] {
  const text = readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8');
  const blocks = text.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 'gs'));
  return [...blocks].map(([, block = '']) => block);
}

it('has the same commands and settings in both languages', () => {
  for (const language of ['sh', 'yaml']) {
    expect(blocksOf('zh-CN/move.md', language)).toEqual(blocksOf('move.md', language));
  }
});

/** Calls `orders` until it is stopped, and keeps who answered and what failed. */
function keepCalling(consumer: JavaProcess) {
  const calls = { answered: 0, failures: [] as string[] };
  const stop = new AbortController();
  const loop = (async () => {
    while (!stop.signal.aborted) {
      await consumer.ask('call', { service: 'orders' }).then(
        () => (calls.answered += 1),
        (error: unknown) => calls.failures.push(`${new Date().toISOString()} ${String(error)}`),
      );
      await setTimeout(20);
    }
  })();
  const end = async () => {
    stop.abort();
    await loop;
    return calls;
  };
  onTestFinished(() => stop.abort());
  return { calls, end };
}

it.skipIf(skipped !== '')(
  `moves without one failed call${skipped}`,
  { timeout: 1_800_000 },
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'syncer-move-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    // The client of Nacos would write to the home directory.
    vi.stubEnv('JAVA_TOOL_OPTIONS', `-DJM.LOG.PATH=${folder} -DJM.SNAPSHOT.PATH=${folder}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const closing = <Server extends { close(): Promise<void> }>(server: Server): Server => {
      onTestFinished(() => server.close());
      return server;
    };
    const [eureka, nacos] = await Promise.all([
      startEureka([`--eureka.server.responseCacheUpdateIntervalMs=${30_000 / speed}`]).then(
        closing,
      ),
      startNacos().then(closing),
    ]);
    const oldPort = await freePort();
    const here = (text: string): string =>
      text
        .replaceAll('10.0.0.1:8761', `127.0.0.1:${eureka.port}`)
        .replaceAll('10.0.0.2:8848', `127.0.0.1:${nacos.port}`)
        .replaceAll('10.0.0.5:8080', `127.0.0.1:${oldPort}`);
    const [start, waitForNew, takeOutOld, check, finish] = blocksOf('move.md', 'sh').map(here);
    const [newSettings, oldSettings] = blocksOf('move.md', 'yaml').map(here);

    const env = {
      ...cleanEnvironment(),
      SYNCER_DATA_DIR: join(folder, 'data'),
      SYNCER_BIND_ADDR: '127.0.0.1:0',
      SYNCER_RPC_ADDR: '127.0.0.1:0',
    };
    const syncer = `syncer() { "${process.execPath}" "${syncerProgram}" "$@"; }`;
    const sleep = `sleep() { command sleep $(($1 / ${speed})); }`;
    const run = async (block = 'false'): Promise<string> =>
      (await promisify(exec)(`set -e; ${syncer}; ${sleep}\n${block}`, { env })).stdout;
    const succeeds = (block?: string) => run(block).catch(() => undefined);
    onTestFinished(async () => {
      await succeeds('syncer leave; while syncer members; do :; done');
    });

    const application = async (kind: 'eureka' | 'nacos', name: string, port: number) => {
      const file = join(folder, `${kind}-${name}.yaml`);
      writeFileSync(file, (kind === 'eureka' ? oldSettings : newSettings) ?? '');
      const ofKind =
        kind === 'eureka'
          ? [
              `--eureka.client.serviceUrl.defaultZone=${eureka.url}/`,
              '--eureka.instance.hostname=127.0.0.1',
              '--eureka.instance.ipAddress=127.0.0.1',
            ]
          : ['--spring.cloud.nacos.discovery.ip=127.0.0.1'];
      const started = await startJavaProcess(
        springCloudFolder,
        [
          ...[
            `--spring.application.name=${name}`,
            `--server.port=${port}`,
            '--server.address=127.0.0.1',
          ],
          ...[`--spring.config.additional-location=file:${file}`, ...ofKind],
          // The defaults, which the program shortens for other tests.
          `--eureka.client.registryFetchIntervalSeconds=${30 / speed}`,
          `--spring.cloud.loadbalancer.cache.ttl=${35_000 / speed}ms`,
          '--spring.cloud.loadbalancer.cache.enabled=true',
        ],
        `${kind},actuator`,
      );
      return closing(started);
    };
    /** As on SIGTERM, an application deregisters and ends. */
    const shutDown = async (old: JavaProcess): Promise<void> => {
      await old.ask('shut-down', {});
      await old.close();
    };

    const [oldProvider, oldConsumer] = await Promise.all([
      application('eureka', 'orders', oldPort),
      application('eureka', 'shop', await freePort()),
    ]);
    await poll(
      () => oldConsumer.ask('call', { service: 'orders' }).catch(() => undefined),
      limitMs,
      1_000,
    );
    const oldCalls = keepCalling(oldConsumer);

    expect(await run(start)).toContain('Copies flow both ways between eureka and nacos');
    // From its first call on, while the provider is only at Eureka.
    const newCalls = keepCalling(await application('nacos', 'shop', await freePort()));
    await expect(run(check)).rejects.toMatchObject({ code: 1 });
    await expect(run(`${finish?.trim()} --yes`)).rejects.toThrow('Applications still depend');

    await application('nacos', 'orders', await freePort());
    await run(waitForNew);
    await run(takeOutOld);
    await shutDown(oldProvider);
    // The old consumer now depends on the copy at Eureka.
    const { answered } = oldCalls.calls;
    await poll(
      () => oldCalls.calls.answered > answered + 100 || oldCalls.calls.failures[0],
      limitMs,
    );
    expect((await oldCalls.end()).failures).toEqual([]);
    await shutDown(oldConsumer);

    await poll(() => succeeds(check), limitMs, 3_000);
    expect(await run(`${finish?.trim()} --yes`)).toContain('The move to nacos is finished');
    await eureka.close();
    // Longer than the cache of the load balancer.
    await setTimeout(40_000 / speed);
    const { failures, answered: total } = await newCalls.end();
    expect(failures).toEqual([]);
    expect(total).toBeGreaterThan(100);
  },
);
