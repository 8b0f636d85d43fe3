// The HTTP client of the kit. It loads undici only when it is created, because that costs every thread that imports the
// kit some 20 MB.

import { urlOf } from '../registry/http/addresses.ts';
import type * as internal from '../registry/http/client.ts';

export type HttpClient = Pick<internal.HttpClient, 'address' | 'call' | 'json' | 'close'>;
export type HttpClientOptions = internal.HttpClientOptions<string, internal.HttpRequest>;

/** Connects at the first call. Throws for an address that is no HTTP URL. */
export function createHttpClient(options: HttpClientOptions): HttpClient {
  const addresses = options.settings.addresses.map(baseUrlOf);
  const [first] = addresses;
  if (first === undefined) throw new Error('registry.addresses is empty');
  let client: HttpClient | undefined;
  const loaded = import('../registry/http/client.ts').then((module) => {
    client = module.createHttpClient({ ...options, settings: { ...options.settings, addresses } });
    return client;
  });
  return {
    get address() {
      return client?.address ?? first;
    },
    call: async (request) => (await loaded).call(request),
    json: async (request, decode) => (await loaded).json(request, decode),
    close: async () => (await loaded).close(),
  };
}

function baseUrlOf(address: string): string {
  const { origin, pathname } = urlOf(address, 'http://host:port');
  return origin + pathname.replace(/\/+$/, '');
}
