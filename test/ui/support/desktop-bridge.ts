// The bridge that the desktop shell's preload script would leave (proto/ipc/bridge.ts), so that the page can be tried
// with everything that only a desktop has. Requests for the daemon go to its web server, and the others to the test.

import type { BrowserContext } from 'playwright';
import {
  bridgeName,
  type Answer,
  type HostBridge,
  type StreamEvent,
} from '../../../proto/ipc/bridge.ts';
import { desktopContract, type DesktopHandlers } from '../../../proto/ipc/contract.ts';
import { parseRequest, remoteFailure } from '../../../proto/ipc/failure.ts';
import type { Call, RemoteFailure, Stream } from '../../../proto/ipc/verbs.ts';

type Method = keyof typeof desktopContract;

/** What the page can call in the test. */
interface Shell {
  call(method: Method, request: unknown): Promise<Answer>;
  /** Returns the number of the stream. */
  open(method: Method, request: unknown): Promise<number>;
  next(stream: number): Promise<StreamEvent>;
  close(stream: number): Promise<void>;
}

/** Every page of the context then finds a desktop shell around it. */
export async function giveDesktop(
  context: BrowserContext,
  desktop: DesktopHandlers,
): Promise<void> {
  const streams: { readonly items: AsyncIterator<unknown>; readonly end: AbortController }[] = [];
  const run = (method: Method, request: unknown, signal?: AbortSignal): unknown => {
    const entry: Call<unknown, unknown> | Stream<unknown, unknown> = desktopContract[method];
    const handler = desktop[method] as (request: unknown, signal?: AbortSignal) => unknown;
    return handler(parseRequest(method, entry.request, request), signal);
  };
  const shell: Shell = {
    async call(method, request) {
      try {
        return { value: await run(method, request) };
      } catch (error) {
        return { failure: remoteFailure(error) };
      }
    },
    async open(method, request) {
      const end = new AbortController();
      const items = run(method, request, end.signal) as AsyncIterable<unknown>;
      return streams.push({ items: items[Symbol.asyncIterator](), end }) - 1;
    },
    async next(stream) {
      const next = await streams[stream]!.items.next();
      return next.done === true ? { kind: 'end' } : { kind: 'item', item: next.value };
    },
    close: async (stream) => streams[stream]!.end.abort(),
  };
  await context.exposeFunction('askShell', (verb: keyof Shell, ...values: unknown[]) =>
    (shell[verb] as (...values: unknown[]) => unknown)(...values),
  );
  await context.addInitScript(installBridge, bridgeName);
}

/** Exists inside the page. */
declare function askShell<Verb extends keyof Shell>(
  verb: Verb,
  ...values: Parameters<Shell[Verb]>
): ReturnType<Shell[Verb]>;

/** Runs inside the page: no name from outside may be used in it. */
function installBridge(name: string): void {
  type Take = (event: StreamEvent) => void;
  const post = (method: string, request: unknown, signal: AbortSignal | null = null) =>
    fetch(`/api/${method}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(request),
      signal,
    });
  const unreachable = (error: unknown) => ({
    code: 'unreachable',
    parameters: {},
    message: String(error),
  });
  const readShell = async (method: string, request: unknown, take: Take, signal: AbortSignal) => {
    const stream = await askShell('open', method as Method, request);
    signal.addEventListener('abort', () => void askShell('close', stream));
    for (;;) {
      const event = await askShell('next', stream);
      signal.throwIfAborted();
      if (event.kind === 'end') return event;
      take(event);
    }
  };
  const readDaemon: typeof readShell = async (method, request, take, signal) => {
    const response = await post(method, request, signal);
    if (!response.ok) return { kind: 'end', failure: (await response.json()) as RemoteFailure };
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    let rest = '';
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return { kind: 'end' };
      const lines = (rest + value).split('\n');
      rest = lines.pop() ?? '';
      // An empty line only keeps the connection open.
      for (const line of lines.filter((one) => one !== '')) {
        const { item, failure } = JSON.parse(line) as { item?: unknown; failure?: RemoteFailure };
        if (failure !== undefined) return { kind: 'end', failure };
        take({ kind: 'item', item });
      }
    }
  };
  const bridge: HostBridge = {
    async call(group, method, request): Promise<Answer> {
      if (group === 'desktop') return askShell('call', method as Method, request);
      try {
        const response = await post(method, request);
        const value: unknown = await response.json();
        return response.ok ? { value } : { failure: value as RemoteFailure };
      } catch (error) {
        return { failure: unreachable(error) };
      }
    },
    open(group, method, request, take) {
      const closing = new AbortController();
      const read = group === 'desktop' ? readShell : readDaemon;
      read(method, request, take, closing.signal).then(take, (error: unknown) => {
        if (!closing.signal.aborted) take({ kind: 'end', failure: unreachable(error) });
      });
      return () => closing.abort();
    },
  };
  Object.assign(globalThis, { [name]: bridge });
}
