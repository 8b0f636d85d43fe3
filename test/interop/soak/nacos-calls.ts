// Counts the HTTP calls of a syncer in the access log of its Nacos servers.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Returns the properties with which servers append their calls to one file in this folder. */
export function accessLogIn(folder: string): readonly string[] {
  return Object.entries({
    enabled: true,
    directory: folder,
    prefix: 'nacos-calls',
    suffix: '.log',
    rotate: false,
    buffered: false,
    pattern: '%{User-Agent}i|%{Accept-Encoding}i|%m|%U|%q',
  }).map(([key, value]) => `--server.tomcat.accesslog.${key}=${value}`);
}

/** Returns the purpose of each call so far. */
export async function syncerCallsIn(folder: string): Promise<readonly string[]> {
  const text = await readFile(join(folder, 'nacos-calls.log'), 'utf8');
  // A server that forwards a call names itself, and the proxy of the applications does not ask for compression.
  const lines = text.split('\n').filter((line) => line.startsWith('-|gzip|'));
  return lines.map((line) => {
    const [, , method = '', path = '', query = ''] = line.split('|');
    if (path.endsWith('/service/list')) {
      if (query.includes('withInstances=false')) return 'counts';
      return query.includes('serviceNameParam') ? 'lists of services' : 'lists of everything';
    }
    if (path.endsWith('/beat')) return query.includes('&beat=') ? 'claims' : 'heartbeats';
    if (path.endsWith('/instance')) return method === 'DELETE' ? 'removals' : 'registrations';
    return 'others';
  });
}
