// Runs Electron's own installer with a `fetch` that suits a company network: it uses the proxy, gives up soon if
// nothing answers, and names the cause of a failure. The argument is printed when the download begins.

import { createRequire } from 'node:module';
import { EnvHttpProxyAgent, fetch, type Response } from 'undici';

const answerTimeoutMs = 10_000;
const stallTimeoutMs = 30_000;

function rootCause(error: NodeJS.ErrnoException): string {
  if (error.cause instanceof Error) return rootCause(error.cause);
  return error.message === '' ? String(error.code) : error.message;
}

async function download(url: string): Promise<Response> {
  const waiting = new AbortController();
  const timer = setTimeout(() => waiting.abort(new Error('ETIMEDOUT')), answerTimeoutMs);
  try {
    const dispatcher = new EnvHttpProxyAgent({ bodyTimeout: stallTimeoutMs });
    const response = await fetch(url, { dispatcher, signal: waiting.signal });
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    if (url.endsWith('.zip')) console.log(process.argv[2]);
    return response;
  } catch (error) {
    throw new Error(`${URL.parse(url)?.host ?? url}: ${rootCause(error as Error)}`, {
      cause: error,
    });
  } finally {
    clearTimeout(timer);
  }
}

Object.assign(globalThis, { fetch: download });
createRequire(import.meta.url)('electron/install.js');
