// Machines with the addresses and ports of the manual's examples. Unlike the hosts of `createNetwork`, they have no
// link to this machine, so an example address never reaches anything real. Everything ends with the test.

import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { expect, onTestFinished } from 'vitest';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { daemonsCache } from '../../support/daemon.ts';
import { poll } from '../../support/poll.ts';
import { syncerProgram } from '../../support/syncer-program.ts';
import { limitMs } from '../move/manual.ts';
import { newFolder } from '../move/resources.ts';

export type Machine = ReturnType<typeof openMachine>;
/** Adds a machine with an address in 10.0.0.0/16. All machines can look up its names. */
export type AddMachine = (address: string, ...names: string[]) => Machine;

const ip = (words: string): string => execFileSync('ip', words.split(' '), { encoding: 'utf8' });

let namespaces = 0;

function addNamespace(): string {
  namespaces += 1;
  const name = `sym${process.pid}n${namespaces}`;
  ip(`netns add ${name}`);
  onTestFinished(async () => {
    // This also finds the daemons that a command has started in the background.
    await poll(() => {
      const pids = ip(`netns pids ${name}`).match(/\d+/g) ?? [];
      for (const pid of pids) process.kill(Number(pid), 'SIGKILL');
      return pids.length === 0 || undefined;
    }, limitMs);
    ip(`netns del ${name}`);
  });
  return name;
}

export function isolatedNetwork(): AddMachine {
  const folder = newFolder();
  const launcher = `#!/bin/sh\nexec ${shellWord(process.execPath)} ${shellWord(syncerProgram)} "$@"\n`;
  writeFileSync(join(folder, 'syncer'), launcher, { mode: 0o755 });
  writeFileSync(join(folder, 'hosts'), '127.0.0.1 localhost\n');
  const hub = addNamespace();
  ip(`-n ${hub} link add lan up type bridge`);
  return (address, ...names) => {
    const name = addNamespace();
    ip(`-n ${hub} link add ${name} up master lan type veth peer name eth0 netns ${name}`);
    ip(`-n ${name} addr add ${address}/16 dev eth0`);
    for (const device of ['eth0', 'lo']) ip(`-n ${name} link set ${device} up`);
    writeFileSync(join(folder, 'hosts'), `${address} ${name} ${names.join(' ')}\n`, { flag: 'a' });
    return openMachine(name, address, folder);
  };
}

function openMachine(name: string, address: string, folder: string) {
  const home = join(folder, name);
  mkdirSync(home);
  const env = {
    PATH: `${folder}:${process.env.PATH}`,
    HOME: home,
    // Otherwise, commands would also look for a system service of the real machine.
    SYNCER_DATA_DIR: join(home, 'data'),
    SYNCER_LANG: 'en',
    // Saves processor time.
    SYNCER_REGISTRY_POLL_MIN_MS: '500',
    NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
  };
  const shell = ['netns', 'exec', name, 'unshare', '--uts', '--mount', 'sh', '-ec'];
  const setUp = `hostname ${name}; mount --bind ../hosts /etc/hosts`;

  const launch = (lines: string, variables = {}) => {
    const child = spawn('ip', [...shell, `${setUp}\n${lines}`], {
      cwd: home,
      env: { ...env, ...variables },
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => (output += text));
    }
    const ended = new Promise<number | null>((resolve) => child.once('close', resolve));
    return { child, ended, said: () => stripVTControlCharacters(output).replaceAll(/\s+/g, ' ') };
  };
  const run = async (lines: string, input?: string): Promise<string> => {
    const { child, ended, said } = launch(lines);
    if (input !== undefined) child.stdin.write(input);
    const code = await ended;
    if (code !== 0) throw new Error(`${lines}\nended with ${code}: ${said()}`);
    return said();
  };
  return {
    address,
    home,
    /** Returns the output on one line. Throws unless the exit code is 0. */
    run,
    /** Runs a command in a terminal, and answers its question. */
    confirm: (line: string) => run(`script -qec ${shellWord(line)} /dev/null`, 'yes\n'),
    /** Repeats a command until it succeeds with this output. */
    until: (line: string, wanted: string | RegExp) =>
      expect.poll(() => run(line), { timeout: limitMs, interval: 2_000 }).toMatch(wanted),
    /** Starts a command that stays in the foreground. Returns what stops it. */
    async start(line: string, ready = /"ready"/): Promise<() => Promise<unknown>> {
      const { child, ended, said } = launch(
        `exec ${line}`,
        line.includes('daemon') ? daemonsCache : {},
      );
      const isDecided = () => ready.test(said()) || child.exitCode !== null || undefined;
      await poll(isDecided, limitMs).catch(() => undefined);
      if (!ready.test(said())) throw new Error(`${line}\ndid not start: ${said()}`);
      return () => {
        child.kill();
        return ended;
      };
    },
    save(file: string, text: string): void {
      mkdirSync(dirname(join(home, file)), { recursive: true });
      writeFileSync(join(home, file), text);
    },
  };
}
