// A group of tests of the shell: run where an Electron is to be had, else skipped with the reason in
// its title (build/skip-reporter.ts). Returns what most of them need.

import { describe, inject } from 'vitest';
import { startApplications } from '../support/application.ts';
import { startDaemon } from '../support/daemon.ts';
import { missingCommand, skipNote } from '../support/missing.ts';
import { startRegistry, type TestRegistry } from '../support/registry.ts';
import { startScreen, type Screen } from './screen.ts';
import { startTrayWatcher, type TrayWatcher } from './tray-watcher.ts';

/**
 * `describe` for tests that need the shell, and perhaps further commands of the machine. They are for Linux,
 * where the test can play the panel over D-Bus.
 */
export function describeShell(title: string, tests: () => void, ...commands: string[]): void {
  const absent = commands.map((command) => missingCommand(command, 'install it'));
  describeWithElectron(
    title,
    tests,
    ['linux'],
    process.platform === 'linux' ? absent.find(Boolean) : undefined,
  );
}

/** `describe` for tests of the shell that use no tray, and so run on every system. */
export function describeWindow(title: string, tests: () => void): void {
  describeWithElectron(title, tests, [], undefined);
}

function describeWithElectron(
  title: string,
  tests: () => void,
  tags: 'linux'[],
  absent: string | undefined,
): void {
  const runtime = inject('runtime');
  const missing = 'missing' in runtime ? runtime.missing : absent;
  if (missing === undefined) describe(title, { timeout: 300_000, tags }, tests);
  else describe.skip(title + skipNote(missing), tests);
}

/** A screen with a tray on it, and a registry. */
export interface Stage {
  readonly screen: Screen;
  readonly tray: TrayWatcher;
  readonly registry: TestRegistry;
  close(): Promise<void>;
}

export async function setStage(): Promise<Stage> {
  const registry = await startRegistry('lab');
  const screen = await startScreen();
  const tray = await startTrayWatcher(screen.busAddress);
  return {
    screen,
    tray,
    registry,
    async close() {
      tray.close();
      await screen.close();
      await registry.close();
    },
  };
}

/** Another site, with one instance. */
export interface Site {
  /** Its address in the pool. */
  readonly gossip: string;
  /** Whether a member of its pool has said goodbye. One that was killed has failed instead. */
  hasHeardGoodbye(): boolean;
  close(): Promise<void>;
}

export async function startSite(cluster: string): Promise<Site> {
  const registry = await startRegistry('lab');
  const daemon = await startDaemon({ cluster, registries: [registry.url] });
  const applications = startApplications(registry.url);
  const serviceId = await applications.service({ serviceName: 'orders' });
  await applications.instance(serviceId, { endpoints: ['rest://10.1.1.1:8080'] });
  return {
    gossip: daemon.gossip,
    hasHeardGoodbye: () => daemon.log.some(({ msg }) => /member.* left/.test(msg)),
    async close() {
      applications.stop();
      await daemon.stop();
      await registry.close();
    },
  };
}

/** Configuration of a daemon in front of a registry, on ports that the system chooses. */
export function daemonConfig(
  registry: Pick<TestRegistry, 'url'>,
  cluster = 'beijing',
  join: readonly string[] = [],
): string {
  return [
    `registry: { addresses: ['${registry.url}'] }`,
    `clusterName: ${cluster}`,
    `gossip: { bind: '127.0.0.1:0'${join.length === 0 ? '' : `, join: ['${join.join("', '")}']`} }`,
    "rpc: { bind: '127.0.0.1:0' }",
    '',
  ].join('\n');
}

/** Settings of a shell that is no longer new: it opens at the overview. */
export const usedSettings = 'version: 1\nwizardDone: true\nkeepDaemonOnQuit: false\n';
