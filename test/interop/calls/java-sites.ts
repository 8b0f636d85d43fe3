// Sites whose machine runs everything: a real registry on loopback, the syncer, and Java applications.

import { setTimeout as wait } from 'node:timers/promises';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { killWithGateway } from '../../calls/gateway-process.ts';
import { startDaemon } from '../../support/daemon.ts';
import type { Host } from '../../support/netns.ts';
import { poll } from '../../support/poll.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { fromManual, limitMs, openShell } from '../move/manual.ts';

type Site = Awaited<ReturnType<typeof startSite>>;

export async function startSite(
  cluster: string,
  host: Host,
  registry: { readonly kind: string; readonly url: string },
  env: Readonly<Record<string, string>> = {},
) {
  const { dataDir, run } = openShell(host);
  const start = () =>
    startDaemon({
      cluster,
      dataDir,
      env,
      registries: [registry.url],
      flags: ['--sc-plugin', registry.kind],
      host: '0.0.0.0',
      gossipPort: 30190,
      rpcPort: 443,
      wrap: (command) => host.wrap(command),
    });
  let daemon = await start();
  const kill = () => killWithGateway(daemon);
  onTestFinished(kill);
  onTestFailed(() =>
    console.error(
      cluster,
      daemon.log
        .filter(({ level }) => level !== 'debug')
        .slice(-40)
        .map((line) => JSON.stringify(line))
        .join('\n'),
    ),
  );
  return {
    cluster,
    run,
    /** Waits until a command prints each of these. */
    async untilSays(words: string, parts: readonly string[]): Promise<void> {
      const said = async () => (await askSyncer(dataDir, words.split(' '))).out.toLowerCase();
      for (const part of parts)
        await expect.poll(said, { timeout: limitMs, interval: 500 }).toContain(part.toLowerCase());
    },
    kill,
    async restart(): Promise<void> {
      await daemon.stop();
      daemon = await start();
    },
  };
}

export async function join(hub: Site, edge: Site): Promise<void> {
  const { code } = JSON.parse(await hub.run('syncer invite --json')) as { code: string };
  await edge.run(`syncer join ${code}`);
}

export const fromGuide = (part: string): string => fromManual(part, 'guides/calls.md');

/** Runs the guide's command at each end, once these services are known there. */
export async function allowByGuide(
  from: Site,
  to: Site,
  services: readonly string[],
): Promise<void> {
  await from.untilSays('services --json', services);
  await from.run(`${fromGuide('calls request').replace('lab-2', to.cluster)} --yes`);
  await to.untilSays('calls', [`allow ${from.cluster}`]);
  await to.run(`${fromGuide('calls allow').replace('beijing', from.cluster)} --yes`);
}

/** Repeats calls, each of which is named by its right answer. They may fail, but no other service may answer. */
export function watchCalls(calls: Readonly<Record<string, () => Promise<unknown>>>) {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const wrong: string[] = [];
  const callers = Object.entries(calls).map(([name, call]) => ({
    name,
    call,
    inARow: 0,
    error: '',
  }));
  const repeat = async (caller: (typeof callers)[number]): Promise<void> => {
    while (!stop.signal.aborted) {
      try {
        const answer = String(await caller.call());
        if (answer !== caller.name)
          wrong.push(`${new Date().toISOString()} ${answer} has answered for ${caller.name}`);
        caller.inARow += 1;
      } catch (error) {
        caller.inARow = 0;
        caller.error = String(error);
      }
      await wait(200);
    }
  };
  for (const caller of callers) void repeat(caller);
  return {
    /** Waits until each has worked ten times in a row from now on. */
    untilAllWork: async (): Promise<void> => {
      for (const caller of callers) caller.inARow = 0;
      await poll(() => {
        const failing = callers.filter(({ inARow }) => inARow < 10);
        if (failing.length > 0)
          throw new Error(failing.map(({ name, error }) => `${name}: ${error}`).join('\n'));
        return true;
      }, limitMs);
      expect.soft(wrong.splice(0).slice(0, 5)).toEqual([]);
    },
  };
}
