// The support bundle: what somebody else needs to understand a problem, without secrets. The command line, the web
// server and the desktop program all collect it here. It is never sent anywhere.

import { release } from 'node:os';
import { errorMessage } from '../error-message.ts';
import { controlApi } from '../control/api-version.ts';
import type { ControlClient } from '../control/client.ts';
import type { BundleFile } from '../ipc/contract.ts';
import { anonymise } from './anonymise.ts';

/** The daemon keeps no more than a few thousand log lines. */
const logLines = 2_000;
/** Longer files lose their beginning, because the latest lines matter most. */
const largestFileLength = 4 * 1024 * 1024;
/** How long the self-checks and the log may take. */
const collectTimeoutMs = 60_000;

/** Contents by file name. A string is written as it is, anything else as JSON. */
export type BundleOptions = Readonly<Record<string, () => unknown>>;

/**
 * Collects the files from the daemon. `own` adds files or replaces them. If one is unavailable, its content says why.
 */
export function collectBundle(
  version: string,
  daemon: () => Promise<ControlClient>,
  own: BundleOptions = {},
): Promise<readonly BundleFile[]> {
  const signal = AbortSignal.timeout(collectTimeoutMs);
  const parts: BundleOptions = {
    'about.json': () => ({ ...aboutProgram(version), collected: new Date() }),
    'daemon-version.json': async () =>
      (await daemon()).call('getVersion', {
        clientVersion: version,
        apiMin: controlApi.min,
        apiMax: controlApi.max,
      }),
    'state.json': async () => (await daemon()).call('getState', { strict: true }),
    'topology.json': async () => (await daemon()).call('getTopology', {}),
    'configuration.json': async () => (await daemon()).call('getConfig', {}),
    'diagnostics.json': async () =>
      Array.fromAsync((await daemon()).stream('runDiagnostics', { checks: [] }, signal)),
    async 'log.jsonl'() {
      const request = { level: 'debug', part: '', follow: false, tail: logLines };
      const lines = await Array.fromAsync((await daemon()).stream('streamLogs', request, signal));
      return lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    },
    ...own,
  };
  return Promise.all(Object.entries(parts).map(([name, make]) => collectFile(name, make)));
}

export function aboutProgram(version: string): Readonly<Record<string, string>> {
  const runtimes = Object.entries(process.versions).filter(([name]) =>
    ['electron', 'node', 'chrome'].includes(name),
  );
  return {
    version,
    system: `${process.platform} ${process.arch} ${release()}`,
    ...Object.fromEntries(runtimes),
    controlApi: `${controlApi.min}-${controlApi.max}`,
  };
}

async function collectFile(name: string, make: () => unknown): Promise<BundleFile> {
  let text: string;
  try {
    const content = await make();
    text = typeof content === 'string' ? content : `${JSON.stringify(content, undefined, 2)}\n`;
  } catch (error) {
    text = `not available: ${errorMessage(error)}\n`;
  }
  const clean = anonymise(text).slice(-largestFileLength);
  return { name, bytes: Buffer.byteLength(clean), text: clean };
}
