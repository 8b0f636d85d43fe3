// Runs Java programs for tests. They read commands and write answers and events, one JSON object per line; each
// `Main.java` defines its own. A program is compiled once per test file. Maven provides its libraries.

import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { rmSync } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { missingCommand } from './missing.ts';
import { commandOn, type Host } from './netns.ts';
import { poll } from './poll.ts';

const tools = { java: 'java', maven: 'mvn' } as const;

/** What is missing to run Java programs, for the names of skipped tests. `undefined` if nothing is. */
export const javaMissing =
  missingCommand(tools.java, 'install Java 17 or newer') ??
  missingCommand(tools.maven, 'install Maven');

export interface JavaProcess {
  /** Sends a command and returns the answer. Rejects if the program reports an error or has ended. */
  ask(command: string, order: object, limitMs?: number): Promise<unknown>;
  /** All events so far, oldest first. */
  readonly events: readonly Readonly<Record<string, unknown>>[];
  close(): Promise<void>;
}

const run = promisify(execFile);

/** Maven may have to download its plugins and the client first. */
const mavenLimitMs = 300_000;
/** A JVM can start very slowly on a busy machine. */
const startLimitMs = 300_000;
const answerLimitMs = 30_000;

const classPaths = new Map<string, Promise<string>>();

/**
 * Starts `src/main/java/Main.java` of the Maven project in `folder`. Rejects with its output if it does not
 * start. `profile` is a Maven profile that selects other libraries.
 */
export async function startJavaProcess(
  folder: string,
  args: readonly string[],
  profile = '',
  host?: Host,
): Promise<JavaProcess> {
  const [java, ...words] = commandOn(host, await javaCommand(folder, profile));
  const orders = new Orders(spawn(java, [...words, ...args], { stdio: ['pipe', 'pipe', 'pipe'] }));
  await orders.ready();
  return orders;
}

/** Builds the Maven project in `folder`, and returns the command that runs it. */
export async function javaCommand(folder: string, profile: string): Promise<[string, ...string[]]> {
  if (javaMissing !== undefined) throw new Error(javaMissing);
  const key = `${folder} ${profile}`;
  const classPath = classPaths.get(key) ?? build(folder, profile);
  classPaths.set(key, classPath);
  const options = ['-Xmx160m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
  // Older libraries generate classes at run time.
  options.push('--add-opens', 'java.base/java.lang=ALL-UNNAMED');
  return [tools.java, ...options, '-cp', await classPath, 'Main'];
}

interface Line {
  readonly id?: number;
  readonly result?: unknown;
  readonly error?: string;
  readonly event?: string;
}

class Orders implements JavaProcess {
  readonly events: Readonly<Record<string, unknown>>[] = [];
  readonly #child: ChildProcess;
  readonly #answers = new Map<number, Line>();
  #said = '';
  #isReady = false;
  #exited = false;
  #last = 0;

  constructor(child: ChildProcess) {
    this.#child = child;
    child.on('exit', () => (this.#exited = true));
    child.on('error', (error) => {
      this.#exited = true;
      this.#said += error.message;
    });
    child.stderr?.on('data', (chunk: Buffer) => {
      this.#said = (this.#said + chunk.toString('utf8')).slice(-4_000);
    });
    if (child.stdout !== null) {
      createInterface(child.stdout).on('line', (text) => this.#onLine(JSON.parse(text) as Line));
    }
  }

  async ready(): Promise<void> {
    try {
      await this.#until(() => this.#isReady || undefined, startLimitMs);
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async ask(command: string, order: object, limitMs = answerLimitMs): Promise<unknown> {
    const id = ++this.#last;
    this.#child.stdin?.write(`${JSON.stringify({ ...order, id, command })}\n`);
    const { error, result } = await this.#until(() => this.#answers.get(id), limitMs);
    this.#answers.delete(id);
    if (error !== undefined) throw new Error(`the Java client failed to ${command}: ${error}`);
    return result;
  }

  async close(): Promise<void> {
    this.#child.stdin?.end();
    this.#child.kill('SIGKILL');
    await poll(() => this.#exited || undefined, answerLimitMs);
  }

  #onLine(line: Line): void {
    if (line.id !== undefined) this.#answers.set(line.id, line);
    else if (line.event === 'ready') this.#isReady = true;
    else this.events.push({ ...line });
  }

  async #until<T>(look: () => T | undefined, limitMs: number): Promise<T> {
    const orEnd = (): { found: T } | 'ended' | undefined => {
      const found = look();
      if (found !== undefined) return { found };
      return this.#exited ? 'ended' : undefined;
    };
    const said = (what: string): string =>
      `the Java client ${what}. The end of its errors:\n${this.#said}`;
    const outcome = await poll(orEnd, limitMs, 20).catch((cause: unknown) => {
      throw new Error(said('does not answer'), { cause });
    });
    if (outcome === 'ended') throw new Error(said('has ended'));
    return outcome.found;
  }
}

/** Compiles `Main.java` and returns its class path, including the libraries that Maven downloads. */
async function build(folder: string, profile: string): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'java-client-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  const file = join(directory, 'classpath');
  const goals = ['-q', '-B', 'dependency:build-classpath', `-Dmdep.outputFile=${file}`];
  if (profile !== '') goals.push(`-P${profile}`);
  await run(tools.maven, goals, { cwd: folder, timeout: mavenLimitMs });
  const jars = (await readFile(file, 'utf8')).trim();
  const compiler = ['--module', 'jdk.compiler/com.sun.tools.javac.Main', '-nowarn', '-parameters'];
  const main = join(folder, 'src/main/java/Main.java');
  const orders = fileURLToPath(new URL('java/Orders.java', import.meta.url));
  await run(tools.java, [...compiler, '-d', directory, '-cp', jars, orders, main]);
  return [directory, jars].join(delimiter);
}
