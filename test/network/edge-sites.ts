// Hubs and edge sites on the network of `internet.ts`, and what the tests of edge sites ask about them.

import { expect, type TestContext } from 'vitest';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { blameless, judgeHistory, readHistory } from '../support/checker/history.ts';
import { createInternet, internetUnavailable, type Internet } from '../support/internet.ts';
import type { Host } from '../support/netns.ts';
import { poll } from '../support/poll.ts';
import { createMachine, limitMs, type Machine, type MachineOptions } from './machines.ts';

export interface EdgeNetwork {
  readonly internet: Internet;
  /** Starts a daemon on a host. Its log is printed if the test fails. */
  readonly start: (name: string, host: Host, options?: MachineOptions) => Promise<Machine>;
}

/** Skips the test where the network cannot be created. */
export function createEdgeNetwork(context: TestContext): EdgeNetwork {
  const reason = internetUnavailable();
  if (reason !== undefined) context.skip(reason);
  const internet = createInternet();
  context.onTestFinished(() => internet.close());
  return {
    internet,
    start: (name, host, options) => startMachine(context, name, host, internet.ownAddress, options),
  };
}

/** Creates a machine and starts its daemon. Its log is printed if the test fails. */
export const startMachine: typeof createMachine = async (context, name, ...rest) => {
  const machine = await createMachine(context, name, ...rest);
  await machine.start();
  context.onTestFailed(() => {
    const lines = machine.daemon.log.slice(-100).map((line) => JSON.stringify(line));
    console.error(`the log of ${name}:\n${lines.join('\n')}`);
  });
  return machine;
};

/** Runs a command with `--json`. Rejects if the command reports an error. */
export async function askJson<Answer>(machine: Machine, words: string): Promise<Answer> {
  const text = await machine.ask(`${words} --json`);
  const answer = JSON.parse(text) as Answer & { error?: unknown };
  if (answer.error !== undefined) throw new Error(`${words} at ${machine.name}: ${text}`);
  return answer;
}

export const stateOf = (machine: Machine): Promise<State> => askJson(machine, 'status');

/** Lets the guests join at the same time, with `syncer invite` and `syncer join CODE`. */
export async function joinAll(inviter: Machine, guests: readonly Machine[]): Promise<void> {
  const codes: string[] = [];
  // One after the other, because the first invitation restarts the inviter.
  while (codes.length < guests.length) {
    codes.push((await askJson<{ code: string }>(inviter, 'invite')).code);
  }
  await Promise.all(guests.map((guest, index) => askJson(guest, `join ${codes[index]}`)));
}

/** Goes from one syncer to three as the manual says. */
export async function addReplicas([first, ...others]: readonly [
  Machine,
  ...Machine[],
]): Promise<void> {
  const { codes } = await askJson<{ codes: string[] }>(first, 'replicas invite');
  await Promise.all(others.map((other, index) => askJson(other, `join ${codes[index]}`)));
  await askJson(first, 'replicas switch --wait 3m');
}

/** Waits until each of these sites says that it is connected to all the others. */
export async function allConnected(machines: readonly Machine[]): Promise<void> {
  for (const machine of machines) {
    const look = async (): Promise<true> => {
      const peers = (await stateOf(machine)).peers?.peers ?? [];
      for (const { cluster } of machines.filter((other) => other !== machine)) {
        const link = peers.find((peer) => peer.cluster === cluster)?.link ?? 'unknown';
        if (link !== 'connected') throw new Error(`at ${machine.name}, ${cluster} is ${link}`);
      }
      return true;
    };
    await poll(look, limitMs, 250);
  }
}

/** Checks in the whole history of their registries that no copy was removed, has expired or was registered twice. */
export async function expectCopiesKept(machines: readonly Machine[]): Promise<void> {
  for (const { cluster, url } of machines) {
    expect(judgeHistory(await readHistory(url)), cluster).toEqual(blameless);
  }
}

/** The messages with which a daemon reports that a member or a stream has changed its state. */
export const changeOfState = /^member (joined|failed|left|reaped)|^import from /;

/** Returns a function that lists the matching messages of these daemons from now on, each after its machine's name. */
export function watchLogs(machines: readonly Machine[], pattern: RegExp): () => readonly string[] {
  const before = machines.map((machine) => machine.logged(pattern).length);
  return () =>
    machines.flatMap((machine, index) =>
      machine
        .logged(pattern)
        .slice(before[index])
        .map((message) => `${machine.name}: ${message}`),
    );
}

/** Prints how long something takes. No test depends on that, because the machine may be busy. */
export async function printDuration(what: string, run: () => Promise<unknown>): Promise<void> {
  const startMs = performance.now();
  await run();
  console.log(`${what}: ${((performance.now() - startMs) / 1_000).toFixed(1)} s`);
}
