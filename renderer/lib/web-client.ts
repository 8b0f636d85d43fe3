// The contract over HTTP, for a page served by the daemon: a call is a POST, a stream is a response
// of one JSON document a line. The session cookie came with the link of `syncer ui`.

import { daemonContract, type DaemonClient } from '../../proto/ipc/contract.ts';
import { RemoteError, type RemoteFailure } from '../../proto/ipc/verbs.ts';

/**
 * How long an answer may take to begin. The daemon itself gives up after a minute at most, and then says so. Without a
 * limit, a list would wait for minutes for a connection that the network has forgotten.
 */
const answerMs = 65_000;
/** These take as long as they need: copies may have to be written or removed first. */
const endless: ReadonlySet<string> = new Set(['leave', 'startMove', 'finishMove', 'cancelMove']);

/**
 * A browser has six connections to a host, for all its windows together. So many may be held by streams that never end.
 * The other windows look again and again, which leaves enough connections for calls.
 */
const heldConnections = 3;
const lookAgainMs = 1_000;
/** The streams that never end. Each begins with all that its reader needs. */
const watches: ReadonlySet<string> = new Set(['watchState', 'watchManagedSites', 'logs']);

/** Returns the client of the daemon's web server at the page's own origin. */
export function createWebClient(): DaemonClient {
  const methods = Object.entries(daemonContract).map(([name, { verb }]) => [
    name,
    verb === 'call' ? callOf(name) : streamOf(name),
  ]);
  return Object.fromEntries(methods) as DaemonClient;
}

function callOf(name: string): (request: unknown) => Promise<unknown> {
  return async (request) => {
    const waiting = new AbortController();
    const timer = endless.has(name) ? undefined : setTimeout(() => waiting.abort(), answerMs);
    const response = await post(name, request, waiting.signal).finally(() => clearTimeout(timer));
    return (await response.json()) as unknown;
  };
}

function streamOf(name: string) {
  return (
    request: object,
    next: (item: unknown) => void,
    end: (error?: RemoteError) => void,
  ): (() => void) => {
    const closing = new AbortController();
    const take = (line: string): void => {
      closing.signal.throwIfAborted();
      const { item, failure } = JSON.parse(line) as { item?: unknown; failure?: RemoteFailure };
      if (failure !== undefined) throw new RemoteError(failure);
      next(item);
    };
    void (watches.has(name) ? watch : read)(name, request, take, closing.signal).then(
      () => end(),
      (error: unknown) => {
        if (!closing.signal.aborted) end(asRemote(error));
      },
    );
    return () => closing.abort();
  };
}

type TakeLine = (line: string) => void;

/** Holds a connection as soon as one is free. Until then, passes on what is new at each look. */
async function watch(
  name: string,
  request: object,
  take: TakeLine,
  signal: AbortSignal,
): Promise<void> {
  let seen: ReadonlySet<string> = new Set();
  const takeNew: TakeLine = (line) => {
    if (!seen.has(line)) take(line);
  };
  while (!(await holding(() => read(name, request, takeNew, signal)))) {
    const lines = await look(name, request, signal);
    for (const line of lines) takeNew(line);
    seen = new Set(lines);
    await new Promise((resolve) => setTimeout(resolve, lookAgainMs));
  }
}

/** Returns what a stream begins with. */
async function look(
  name: string,
  request: object,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (name === 'logs') return Array.fromAsync(linesOf(name, { ...request, follow: false }, signal));
  for await (const line of linesOf(name, request, signal)) return [line];
  return [];
}

/** Runs `work` and returns true, if this browser can spare a connection. */
async function holding(work: () => Promise<void>): Promise<boolean> {
  // Behind a proxy without TLS, a browser has no locks.
  for (let index = 0; index < heldConnections && isSecureContext; index++) {
    const hasRun = await navigator.locks.request(
      `stream-${index}`,
      { ifAvailable: true },
      async (lock) => {
        if (lock !== null) await work();
        return lock !== null;
      },
    );
    if (hasRun) return true;
  }
  return false;
}

async function read(
  name: string,
  request: object,
  take: TakeLine,
  signal: AbortSignal,
): Promise<void> {
  for await (const line of linesOf(name, request, signal)) take(line);
}

async function* linesOf(name: string, request: object, signal: AbortSignal): AsyncIterable<string> {
  const response = await post(name, request, signal);
  if (response.body === null) return;
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  try {
    let rest = '';
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const lines = (rest + part.value).split('\n');
      rest = lines.pop() ?? '';
      // An empty line only keeps the connection open.
      yield* lines.filter((line) => line !== '');
    }
  } finally {
    await reader.cancel();
  }
}

async function post(name: string, request: unknown, signal: AbortSignal): Promise<Response> {
  const response = await fetch(`api/${name}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(request),
    credentials: 'same-origin',
    signal,
  }).catch((error: unknown) => {
    throw asRemote(error);
  });
  if (!response.ok) throw new RemoteError(await readFailure(response));
  return response;
}

/** Ends this browser's session, and goes where the next one begins. Rejects if the session may still be open. */
export async function signOut(): Promise<void> {
  const response = await fetch('sign-out', { method: 'POST', credentials: 'same-origin' }).catch(
    (error: unknown) => {
      throw asRemote(error);
    },
  );
  // 401: the session has ended before.
  if (!response.ok && response.status !== 401) throw new RemoteError(await readFailure(response));
  const { provider } = (await response.json()) as { readonly provider?: string | null };
  location.assign(provider ?? './');
}

async function readFailure(response: Response): Promise<RemoteFailure> {
  try {
    return (await response.json()) as RemoteFailure;
  } catch {
    return { code: 'http', parameters: { status: response.status }, message: response.statusText };
  }
}

function asRemote(error: unknown): RemoteError {
  if (error instanceof RemoteError) return error;
  return new RemoteError({ code: 'unreachable', parameters: {}, message: String(error) });
}
