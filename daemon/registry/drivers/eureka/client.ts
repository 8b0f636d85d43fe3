// What Eureka adds to the shared HTTP client: a base path, basic authentication, the session cookie, and servers that
// answer before they have any data.

import { readAnswer, withoutPage, type Answer } from '../../http/answer.ts';
import { createHttpClient, type HttpClient, type HttpRequest } from '../../http/client.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import type { RegistryError } from '../../result.ts';
import type { EurekaAddress, EurekaSettings } from './options.ts';

/** `path` is below the base path. A write to a given `address` is not forwarded to the other servers. */
export interface EurekaRequest extends HttpRequest<EurekaAddress> {
  /** `page`: the text of a page outside the API, whose path begins at the server's root. The default is `json`. */
  readonly expects?: 'json' | 'text' | 'page';
}

export type EurekaClient = HttpClient<EurekaAddress, EurekaRequest>;

const starting: RegistryError = {
  kind: 'failed',
  failure: {
    code: 'unreachable',
    interrupts: true,
    sent: false,
    detail:
      'the server refuses its lists and answers otherwise: it has started without its peers, and waits up to five minutes for applications',
  },
};

const statusRequest: EurekaRequest = {
  method: 'GET',
  path: '/status',
  use: 'probe',
  expects: 'text',
};

export function createClient(settings: EurekaSettings, events: FailoverEvents): EurekaClient {
  /** Without its cookie, a server with Spring Security 5 creates a session for each call, and keeps it for half an hour. */
  const sessions = new Map<string, string>();

  const prepare = (request: EurekaRequest, address: EurekaAddress): HttpRequest<EurekaAddress> => {
    const { method, path, body, use, signal, expects = 'json' } = request;
    const headers: Record<string, string> = {
      accept: expects === 'json' ? 'application/json' : '*/*',
      'accept-encoding': 'gzip',
    };
    if (address.authorization !== undefined) headers.authorization = address.authorization;
    const session = sessions.get(address.origin);
    if (session !== undefined) headers.cookie = session;
    // The copy may have been written again by the time that the others receive a forwarded removal.
    if (request.address !== undefined) headers['x-netflix-discovery-replication'] = 'true';
    return {
      method,
      path: expects === 'page' ? path : address.basePath + path,
      headers,
      body,
      use,
      signal,
      read(response) {
        const cookies = [response.headers['set-cookie'] ?? []].flat().join('\n');
        const next = /^\w*SESSION\w*=[^;\n]*/im.exec(cookies)?.[0];
        if (next !== undefined) sessions.set(address.origin, next);
        const parse = method === 'GET' ? String : withoutPage;
        return readAnswer(response, expects === 'json' ? {} : { parse });
      },
    };
  };

  return createHttpClient<EurekaAddress, EurekaRequest>({
    settings,
    events,
    connections: { write: settings.writeConnections },
    async intercept(request, address, send) {
      const answer = await send(prepare(request, address));
      if (request.address !== undefined || !isListForbidden(request, answer)) return answer;
      // A Netflix server forbids only its lists for five minutes after a start in which it got no data from its peers.
      const status = await send(prepare(statusRequest, address));
      return status.kind === 'ok' ? starting : answer;
    },
  });
}

/** Deltas do not count, because servers that have none forbid them too. */
function isListForbidden({ method, path }: EurekaRequest, answer: Answer): boolean {
  const isList = method === 'GET' && /^\/apps(\/(?!delta\b)[^/?]+)?(\?|$)/.test(path);
  return isList && answer.kind === 'refused' && answer.status === 403;
}
