// A machine with its own network namespace, host name and disk, on which the built program runs.

import { execFileSync } from 'node:child_process';
import { lstatSync, mkdirSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';
import manifest from '../../../package.json' with { type: 'json' };
import { exitCodes } from '../../../proto/errors.ts';
import type { TestClock } from '../../support/clock/shared-clock.ts';
import { startDaemon, type LogLine, type TestDaemon } from '../../support/daemon.ts';
import type { Host } from '../../support/netns.ts';
import { releasedVersion } from '../../support/released-program.ts';
import { Console, type Recorder } from './console.ts';
import { releasedStarter, releases } from './releases.ts';

/** etcd reserves 128 MB. */
const diskSize = '512m';

/** Each filters a list of ids and titles. `daemons` includes etcd and the second daemon of a move. */
const filters = {
  processes: 'cat',
  gateways: 'grep syncer-gateway',
  daemons: 'grep -v syncer-gateway',
};
type Processes = keyof typeof filters;

/** Returns the variables that `faketime` would set. As the daemon's parent, it would hide the signal that ends it. */
function fakedTime(offset: string): readonly string[] {
  const library = execFileSync('faketime', ['-m', '-f', offset, 'printenv', 'LD_PRELOAD']);
  return [`LD_PRELOAD=${String(library).trim()}`, `FAKETIME=${offset}`];
}

export class RealMachine {
  readonly name: string;
  readonly syncer: Console;
  /** The daemon of the new site during a move. */
  readonly second: Console;
  host: Host;
  /** A container on this machine, from which its ports are called. */
  consumer: Host | undefined;
  /** Whether it has ever got a new address. */
  hasMoved = false;
  /** The keys that a manager may have set wrongly. */
  readonly wrongKeys = new Set<string>();
  /** Whether its package is that of the last release. */
  isReleased = false;
  /** The last release ignores it, but serves framed streams to the others. */
  isFramed = false;
  env: Readonly<Record<string, string>> = {};
  /** For the next start, as faketime takes it. */
  clockOffset: string | undefined;
  /** Called if the daemon does not start, or ends although nobody has asked for that. */
  onCrash: (reason: string, hadStarted: boolean) => void = () => undefined;
  /** Resolves when the last start after an upgrade has ended. */
  restarted = Promise.resolve();
  readonly #disk: string;
  readonly #recorder: Recorder;
  readonly #clock: TestClock;
  readonly #logs: (readonly LogLine[])[] = [];
  #daemon: TestDaemon | undefined;
  #mayEnd = false;

  constructor(name: string, host: Host, recorder: Recorder, clock: TestClock) {
    this.#clock = clock;
    this.name = name;
    this.host = host;
    this.#recorder = recorder;
    this.#disk = path.join(tmpdir(), name);
    mkdirSync(this.#disk);
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${diskSize}`, 'tmpfs', this.#disk]);
    this.syncer = new Console(name, path.join(this.#disk, 'data'), recorder);
    this.second = new Console(`${name}/new-site`, path.join(this.#disk, 'data/new-site'), recorder);
  }

  get log(): readonly LogLine[] {
    return this.#logs.flat();
  }

  get isStarted(): boolean {
    return this.#daemon !== undefined;
  }

  configure(settings: object): void {
    this.#say(`echo '${JSON.stringify(settings)}' >syncer.yaml`);
    writeFileSync(path.join(this.#disk, 'syncer.yaml'), stringify(settings));
  }

  async start(...flags: string[]): Promise<void> {
    if (this.isStarted) return;
    const { name, isReleased, clockOffset, syncer } = this;
    const faked = clockOffset === undefined ? [] : ['env', ...fakedTime(clockOffset)];
    const shown = [...Object.entries(this.env).map((entry) => entry.join('=')), ...faked, 'syncer'];
    const version = isReleased ? '  # the last release' : '';
    this.#say(
      `${shown.join(' ')} daemon --config syncer.yaml --data-dir data ${[...flags, '&'].join(' ')}${version}`,
    );
    const isFramed = this.isFramed && !isReleased;
    const { starter, keysFile } = await releases();
    const entry = isReleased ? await releasedStarter() : starter;
    const command = [
      ...['unshare', '--uts', 'sh', '-c', 'hostname "$0" && exec "$@"', name, ...faked],
      ...[process.execPath, entry, 'daemon', '--config', path.join(this.#disk, 'syncer.yaml')],
      ...['--data-dir', syncer.dataDir, '--log-format', 'json', ...flags],
    ];
    const isTrial = this.#awaitsTrial;
    try {
      const daemon = await startDaemon({
        cluster: name,
        registries: [],
        clock: this.#clock,
        dataDir: syncer.dataDir,
        env: {
          XDG_STATE_HOME: this.#disk,
          UPGRADE_PROGRAMS: path.join(syncer.dataDir, 'programs'),
          UPGRADE_KEYS: keysFile,
          FAKETIME_DONT_FAKE_MONOTONIC: '1',
          ...(isFramed && { TEST_FRAMED: '1' }),
          ...this.env,
        },
        wrap: () => this.host.wrap(command),
        onCrash: (detail) => this.#recorder.fail({ kind: 'crash:signal', sites: [], detail }),
      });
      this.#daemon = daemon;
      this.#logs.push(daemon.log);
      void daemon.exited.then((code) => {
        this.#daemon = undefined;
        // As systemd does.
        if (code === exitCodes.temporary && !this.#mayEnd && (this.#awaitsTrial || isTrial))
          this.restarted = this.start(...flags);
        else if (!this.#mayEnd)
          this.onCrash(`it ended with ${code}: ${JSON.stringify(daemon.log.at(-1))}`, true);
      });
    } catch (error) {
      if (isTrial) await this.start(...flags);
      else this.onCrash(String(error), false);
    }
  }

  /** Runs something that is meant to end the daemon. If it says that it has, waits for that. */
  async endBy(end: () => boolean | Promise<boolean>): Promise<boolean> {
    const exited = this.#daemon?.exited;
    this.#mayEnd = true;
    if (await end()) await exited;
    this.#mayEnd = false;
    return !this.isStarted;
  }

  /** Stops it gracefully, or else like a service manager whose patience has ended. */
  async stop(): Promise<void> {
    if (!this.isStarted) return;
    const shutDown = async (): Promise<boolean> =>
      (await this.syncer.request('shutdown', { reason: 'test' })) !== undefined;
    if (!(await this.endBy(shutDown))) await this.kill();
  }

  async kill(which?: Processes): Promise<void> {
    await this.endBy(() => {
      this.#daemon?.expectSignal('SIGKILL');
      this.signal('KILL', which);
      return true;
    });
  }

  signal(name: 'KILL' | 'STOP' | 'CONT', which: Processes = 'processes'): void {
    this.#say(`kill -${name} ALL_ITS_${which.toUpperCase()}`);
    this.#run(this.#signalling(name, which));
    const ids = String(execFileSync('ip', ['netns', 'pids', this.host.name])).match(/\d+/g) ?? [];
    for (const id of ids) this.#clock.setFrozen(Number(id), name === 'STOP');
  }

  /** Takes a snapshot of the disk. As the manual says, it leaves out etcd. */
  backUp(): void {
    const pack = `tar cf ../${this.name}.tar --exclude=etcd --exclude=filler .`;
    this.#say(pack);
    this.#run(`${this.#signalling('STOP')}; sleep 0.05; ${pack}; ${this.#signalling('CONT')}`);
  }

  restore(): void {
    this.shell(`rm -rf data && tar xf ../${this.name}.tar`);
  }

  fillDisk(): void {
    const { blocks, bfree, bsize } = statfsSync(this.#disk);
    // A smaller disk takes less memory to fill.
    this.#run(`mount -o remount,size=${(blocks - bfree) * bsize + 2 ** 22} .`);
    this.shell('! cat /dev/zero >filler');
  }

  freeDisk(): void {
    this.shell('rm filler');
    this.#run(`mount -o remount,size=${diskSize} .`);
  }

  /** Runs a command on this machine, in the folder of its files. */
  shell(command: string): void {
    this.#say(command);
    const [file = '', ...args] = this.host.wrap(['sh', '-ec', command]);
    execFileSync(file, args, { cwd: this.#disk, stdio: 'pipe' });
  }

  get #awaitsTrial(): boolean {
    const packaged = this.isReleased ? releasedVersion : manifest.version;
    const file = path.join(this.syncer.dataDir, 'programs', packaged, 'next');
    return lstatSync(file, { throwIfNoEntry: false }) !== undefined;
  }

  /** A process may end between the list and the signal. */
  #signalling(name: string, which: Processes = 'processes'): string {
    const titles = `for id in $(ip netns pids ${this.host.name}); do read title </proc/$id/comm && echo $id $title; done`;
    return `kill -${name} $(${titles} | ${filters[which]} | cut -d' ' -f1) || true`;
  }

  #run(command: string): void {
    execFileSync('sh', ['-ec', command], { cwd: this.#disk, stdio: 'pipe' });
  }

  #say(command: string): void {
    this.#recorder.say(`${this.name}$ ${command}`);
  }
}
