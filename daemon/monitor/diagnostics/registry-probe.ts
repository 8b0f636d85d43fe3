// Sends one request to a registry to learn its version and its time.

import { Agent, request } from 'undici';
import { readBeginning } from '../../../proto/system/read-beginning.ts';
import type { RegistryAccess } from '../../registry/access.ts';
import { trustOptions } from '../../registry/http/tls-options.ts';

const timeoutMs = 3_000;
const largestBodyBytes = 1024 * 1024;

export type RegistryAnswer =
  | {
      readonly kind: 'answer';
      readonly status: number;
      readonly version: string;
      /** The server's time in whole seconds, or `undefined` without a `Date` header. */
      readonly dateMs: number | undefined;
      readonly roundTripMs: number;
    }
  | { readonly kind: 'silent'; readonly detail: string };

/** Asks for the version (servicecenter.md §3), which every kind of ServiceCenter has. */
export async function askRegistry(
  address: string,
  signal: AbortSignal,
  tls?: () => RegistryAccess['tls'],
): Promise<RegistryAnswer> {
  const startMs = performance.now();
  let dispatcher: Agent | undefined;
  try {
    const { insecure, serverName, ...pems } = tls?.() ?? {};
    dispatcher = new Agent({
      connect: { ...pems, ...trustOptions({ ca: pems.ca, serverName, insecure }) },
    });
    const response = await request(`${address.replace(/\/+$/, '')}/v4/default/registry/version`, {
      signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]),
      dispatcher,
    });
    const body = await readBeginning(response.body, largestBodyBytes);
    const date = response.headers.date;
    const dateMs = typeof date === 'string' ? Date.parse(date) : Number.NaN;
    return {
      kind: 'answer',
      status: response.statusCode,
      version: versionIn(body),
      dateMs: Number.isNaN(dateMs) ? undefined : dateMs,
      roundTripMs: performance.now() - startMs,
    };
  } catch (error) {
    return { kind: 'silent', detail: error instanceof Error ? reasonOf(error) : String(error) };
  } finally {
    void dispatcher?.destroy();
  }
}

/** If all addresses of a name refuse, only the parts of the error have a message. */
function reasonOf(error: Error): string {
  const parts = error instanceof AggregateError ? error.errors.map(String) : [];
  return error.message || parts.join('; ') || error.name;
}

function versionIn(body: string): string {
  try {
    const parsed: unknown = JSON.parse(body);
    if (typeof parsed === 'object' && parsed !== null && 'version' in parsed) {
      return String(parsed.version);
    }
  } catch {
    // The answer is not JSON, so it does not come from a ServiceCenter.
  }
  return '';
}
