// The lab's own API under `/lab/`: history, state and faults. Faults never affect it.

import { invalid } from './errors.ts';
import type { FaultRequest, Faults } from './faults.ts';
import { json, type Reply } from './http.ts';
import type { Registry } from './registry.ts';

export function isControl(path: string): boolean {
  return path.startsWith('/lab/');
}

/** Maximum number of history entries in one answer. */
const maxPageSize = 10_000;

/** Returns the answer to a `/lab/` call. Throws 400001. */
export function control(
  registry: Registry,
  faults: Faults,
  method: string,
  path: string,
  query: URLSearchParams,
  body: string,
): Reply {
  switch (`${method} ${path}`) {
    case 'GET /lab/history': {
      const since = readNumber(query, 'since', 0);
      const limit = Math.min(maxPageSize, readNumber(query, 'limit', maxPageSize));
      return json(registry.history.page(since, limit));
    }
    case 'GET /lab/state':
      return json(registry.state());
    case 'GET /lab/faults':
      return json(faults.settings);
    case 'PUT /lab/faults': {
      // Does not wait for the end, because a restart closes this connection.
      const request = readFaults(body);
      faults.check(request);
      faults.set(request).catch((error: unknown) => {
        const what = `fault failed: ${(error as Error).message}`;
        registry.history.record({ kind: 'server', cause: 'fault', who: 'registry', what });
      });
      return json(faults.settings);
    }
    case 'DELETE /lab/faults':
      faults.clear();
      return json(faults.settings);
    default:
      return { kind: 'text', status: 404, text: '404 page not found\n' };
  }
}

function readNumber(query: URLSearchParams, name: string, defaultValue: number): number {
  const text = query.get(name);
  if (text === null) return defaultValue;
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 0) {
    throw invalid(`${name}: '${text}' must be a whole number, 0 or greater`);
  }
  return value;
}

function readFaults(body: string): FaultRequest {
  try {
    return JSON.parse(body) as FaultRequest;
  } catch {
    throw invalid('faults: the body is not JSON');
  }
}
