// How an operator talks to one daemon: by commands, and by the control API where only the page has a button.

import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import type {
  ControlMethod,
  RequestOf,
  ResponseOf,
  StreamMethod,
} from '../../../proto/control/requests.ts';
import type { Target } from '../../../proto/control/transport.ts';
import { asSyncerError, exitCodes } from '../../../proto/errors.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { poll } from '../../support/poll.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { passphrase } from '../../support/upgrades.ts';
import type { Finding } from '../history.ts';

export interface Recorder {
  /** Adds a line to the transcript. The returned function appends a comment to it. */
  say(line: string): (comment: string) => void;
  fail(finding: Finding): void;
}

export interface Reply {
  readonly isOk: boolean;
  readonly code: number;
  /** What `--json` has printed, if anything. */
  readonly json: any;
  readonly error: string;
}

type Method = Exclude<ControlMethod, StreamMethod>;

const restartTimeoutMs = 40_000;

export class Console {
  readonly name: string;
  readonly dataDir: string;
  readonly #recorder: Recorder;
  /** The requests of a manager whose answer has not arrived. */
  readonly lostAnswers: string[] = [];
  #route: { readonly manager: Console; readonly target: Target } | undefined;

  constructor(name: string, dataDir: string, recorder: Recorder) {
    this.name = name;
    this.dataDir = dataDir;
    this.#recorder = recorder;
  }

  /** Returns a console whose changes go through a manager. It still reads at the machine. */
  through(manager: Console, target: Target): Console {
    const remote = new Console(this.name, this.dataDir, this.#recorder);
    remote.#route = { manager, target };
    return remote;
  }

  /** Runs a command that only reads. Spaces separate its words. */
  async ask(command: string): Promise<Reply> {
    const { code, out, error } = await askSyncer(this.dataDir, [...command.split(' '), '--json'], {
      SYNCER_KEY_PASSPHRASE: passphrase,
    });
    this.#check(command, code, error);
    const [, text = error.trim()] = /"text":"(.*?)","remedy"/.exec(error) ?? [];
    return { isOk: code === 0, code, json: out === '' ? undefined : JSON.parse(out), error: text };
  }

  /** Runs a command, and records it. */
  async run(command: string): Promise<Reply> {
    if (this.#route !== undefined) {
      const { site, node } = this.#route.target;
      const confirmation = command.startsWith('leave') ? ` --confirm ${site}` : '';
      // It goes through all replicas.
      const at = command.startsWith('upgrade') ? site : `${site}/${node}`;
      return this.#route.manager.run(`${command} --at ${at}${confirmation}`);
    }
    const words = command.replace(/^join \S+/, 'join CODE').split(' ');
    const comment = this.#recorder.say(
      `${this.name}$ syncer ${words.map((word) => shellWord(word)).join(' ')}`,
    );
    const reply = await this.ask(command);
    if (!reply.isOk) comment(`exit code ${reply.code} ${reply.error}`);
    return reply;
  }

  /** Sends a request that only reads. Returns `undefined` if it fails. */
  async read<Name extends Method>(
    method: Name,
    request: RequestOf<Name>,
    onError?: (message: string) => void,
    target?: Target,
  ): Promise<ResponseOf<Name> | undefined> {
    try {
      const client = await connectControl(controlAddress(this.dataDir), { version: 'test' });
      return await (target ? client.at(target) : client)
        .call(method, request)
        .finally(() => client.close());
    } catch (thrown) {
      const { exitCode, message } = asSyncerError(thrown);
      this.#check(method, exitCode, message);
      onError?.(message);
      return undefined;
    }
  }

  /** Sends a request, and records it. */
  request<Name extends Method>(
    method: Name,
    request: RequestOf<Name>,
  ): Promise<ResponseOf<Name> | undefined> {
    const { manager = this, target } = this.#route ?? {};
    const line = `${this.name}${target ? ` from ${manager.name}` : ''}: control API ${method} ${JSON.stringify(request)}`;
    return manager.read(method, request, this.#recorder.say(line), target);
  }

  /** Runs something that restarts the daemon if it succeeds, and waits for that. Later checks notice a daemon that stays away. */
  async restartBy(restart: () => Promise<boolean>): Promise<boolean> {
    const started = async (): Promise<number | undefined> =>
      (await this.read('getState', {}))?.identity?.startedMs;
    const before = await started();
    if (!(await restart())) return false;
    await within(restartTimeoutMs, async () => ((await started()) ?? before) !== before);
    return true;
  }

  /** Later checks notice a daemon that stays away. */
  async untilRunning(): Promise<void> {
    await within(restartTimeoutMs, async () => (await this.read('getState', {})) !== undefined);
  }

  restart(): Promise<boolean> {
    return this.restartBy(async () => (await this.request('restart', {})) !== undefined);
  }

  #check(command: string, exitCode: number, error: string): void {
    if (error.includes('broke during the request')) this.lostAnswers.push(command);
    if (exitCode !== exitCodes.internal) return;
    const detail = `${command} at ${this.name}: ${error}`;
    this.#recorder.fail({ kind: `bug:${command.split(' ')[0]}`, sites: [], detail });
  }
}

/** Returns whether something becomes true in time. */
export function within(limitMs: number, isTrue: () => Promise<boolean>): Promise<boolean> {
  return poll(async () => (await isTrue()) || undefined, limitMs, 500).catch(() => false);
}
