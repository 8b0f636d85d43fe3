// Runs Java programs for tests. They read commands and write answers and events, one JSON object per line; each
// `Main.java` defines its own. A program is compiled once per test file. Maven provides its libraries.

import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename } from 'node:fs/promises';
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

/** These save processor time in a JVM that does little more than start. */
const shortLived = [
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-XX:CompileThresholdScaling=10',
  '-XX:MetaspaceSize=128m',
  '-Xverify:none',
];

const heap = '-Xmx160m';

/** A program that starts this often gets an archive of its classes, from which later starts load them faster. */
const archivedStart = 6;
const archives = fileURLToPath(new URL('../../node_modules/.cache/java', import.meta.url));

interface Program {
  /** The class path of its libraries. */
  readonly jars: string;
  /** Has its own classes, and is removed after the tests. */
  readonly directory: string;
  starts: number;
  /** It is kept for later runs. The JVM ignores one that no longer fits. */
  readonly archive: string;
}

const programs = new Map<string, Promise<Program>>();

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
  const program = await programOf(folder, profile);
  const classList =
    ++program.starts === archivedStart && !existsSync(program.archive)
      ? join(program.directory, 'classes.txt')
      : undefined;
  const options = classList === undefined ? [] : [`-XX:DumpLoadedClassList=${classList}`];
  const [java, ...words] = commandOn(host, commandOf(program, options));
  const started = await takingOrders(spawn(java, [...words, ...args]));
  if (classList !== undefined) await archiveClasses(program, classList);
  return started;
}

/** Waits until a program is ready for orders. It may be in any language. */
export async function takingOrders(child: ChildProcess): Promise<JavaProcess> {
  const orders = new Orders(child);
  await orders.ready();
  return orders;
}

/** Builds the Maven project in `folder`, and returns the command that runs it. */
export async function javaCommand(folder: string, profile: string): Promise<[string, ...string[]]> {
  return commandOf(await programOf(folder, profile), []);
}

function programOf(folder: string, profile: string): Promise<Program> {
  if (javaMissing !== undefined) throw new Error(javaMissing);
  const key = `${folder} ${profile}`;
  const program = programs.get(key) ?? build(folder, profile);
  programs.set(key, program);
  return program;
}

function commandOf(
  { jars, directory, archive }: Program,
  more: readonly string[],
): [string, ...string[]] {
  // The JVM's own warnings would get between the answers.
  const options = [heap, ...shortLived, '-Xlog:disable', ...more];
  // Dubbo and Nacos keep caches in the home directory.
  options.push(`-Duser.home=${mkdtempSync(join(directory, 'home'))}`);
  // Spring Boot would load libraries in advance that these programs never use.
  options.push('-Dspring.backgroundpreinitializer.ignore=true');
  // Older libraries generate classes at run time.
  options.push('--add-opens', 'java.base/java.lang=ALL-UNNAMED');
  if (existsSync(archive)) options.push(`-XX:SharedArchiveFile=${archive}`);
  // An archive is used only if its jars come first.
  return [tools.java, ...options, '-cp', [jars, directory].join(delimiter), 'Main'];
}

async function archiveClasses(program: Program, classList: string): Promise<void> {
  const archive = `${program.archive}.${process.pid}`;
  await mkdir(archives, { recursive: true });
  const files = [`-XX:SharedClassListFile=${classList}`, `-XX:SharedArchiveFile=${archive}`];
  const words = [
    heap,
    ...shortLived,
    '-Xshare:dump',
    '-Xlog:disable',
    ...files,
    '-cp',
    program.jars,
  ];
  // Without an archive, the program only starts more slowly.
  await run(tools.java, words).then(
    () => rename(archive, program.archive),
    () => undefined,
  );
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

/** Compiles `Main.java` with the libraries that Maven downloads. */
async function build(folder: string, profile: string): Promise<Program> {
  const directory = await mkdtemp(join(tmpdir(), 'java-client-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  const file = join(directory, 'classpath');
  const goals = ['-q', '-B', 'dependency:build-classpath', `-Dmdep.outputFile=${file}`];
  if (profile !== '') goals.push(`-P${profile}`);
  const env = { MAVEN_OPTS: shortLived.join(' '), ...process.env };
  await run(tools.maven, goals, { cwd: folder, env, timeout: mavenLimitMs });
  const jars = (await readFile(file, 'utf8')).trim();
  const compiler = ['--module', 'jdk.compiler/com.sun.tools.javac.Main', '-nowarn', '-parameters'];
  const main = join(folder, 'src/main/java/Main.java');
  const orders = fileURLToPath(new URL('java/Orders.java', import.meta.url));
  await run(tools.java, [...shortLived, ...compiler, '-d', directory, '-cp', jars, orders, main]);
  return { jars, directory, starts: 0, archive: join(archives, `${hash('sha1', jars)}.jsa`) };
}
