// Reads over HTTP: the lists of a running nacos-sync, or a file. Sends only GET requests.

import { unescape } from 'node:querystring';
import { fetch } from 'undici';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { internetAgent } from '../support/proxy/internet-agent.ts';
import { fieldsOf, listOf, textOf, type Fields } from './documents.ts';
import { dataOfModels, type NacosSyncData } from './nacos-sync-data.ts';
import { readLimited } from './size-limit.ts';

const timeoutMs = 30_000;
const pageSize = 200;

/** Returns an address without its login and query, which may hold secrets. */
export function shownUrl({ origin, pathname }: URL): string {
  return origin + pathname.replace(/\/$/, '');
}

/** Returns the body at an address, which may contain a login. Throws `import.no-answer` or `import.refused`. */
export async function download(url: URL, interrupt: AbortSignal): Promise<Uint8Array> {
  const source = shownUrl(url);
  const login = Buffer.from(`${unescape(url.username)}:${unescape(url.password)}`);
  try {
    const answer = await fetch(url.origin + url.pathname + url.search, {
      headers: url.username === '' ? {} : { authorization: `Basic ${login.toString('base64')}` },
      // Without pipelining a connection ends with its answer, and nothing is left open.
      dispatcher: internetAgent({ route: 'direct-first', pipelining: 0 }),
      signal: AbortSignal.any([interrupt, AbortSignal.timeout(timeoutMs)]),
    });
    const body = answer.body === null ? new Uint8Array() : await readLimited(answer.body, source);
    if (!answer.ok) throw new SyncerError('import.refused', { source, status: answer.status });
    return body;
  } catch (thrown) {
    if (thrown instanceof SyncerError) throw thrown;
    if (interrupt.aborted) throw new SyncerError('request.cancelled');
    const reason = errorMessage((thrown as Error).cause ?? thrown);
    throw new SyncerError('import.no-answer', { source, reason });
  }
}

/** `url` is that of the API, or that of the console as a browser shows it. */
export async function askNacosSync(url: URL, interrupt: AbortSignal): Promise<NacosSyncData> {
  const base = url.pathname.replace(/(?:\/v1(?:\/(?:cluster|task)\/list)?|\/index\.html)?\/*$/, '');
  const list = async (what: 'cluster' | 'task'): Promise<readonly unknown[]> => {
    const models = new Map<string, unknown>();
    for (let page = 1; ; page += 1) {
      const at = new URL(url);
      at.pathname = `${base}/v1/${what}/list`;
      at.search = `pageNum=${page}&pageSize=${pageSize}`;
      const answer = answerIn(await download(at, interrupt));
      if (answer.success !== true || !(`${what}Models` in answer)) {
        throw new SyncerError('import.not-nacos-sync', { source: shownUrl(at) });
      }
      const before = models.size;
      for (const model of listOf(answer[`${what}Models`])) {
        models.set(textOf(fieldsOf(model)[`${what}Id`]) || JSON.stringify(model), model);
      }
      if (page < Number(answer.totalPage) && models.size > before) continue;
      return allOf([...models.values()], answer, shownUrl(at));
    }
  };
  return dataOfModels(await list('cluster'), await list('task'));
}

/** Returns the models of a list. Throws `import.incomplete` if one of its answers counts more. */
export function allOf(models: readonly unknown[], answer: Fields, source: string) {
  const total = Number(answer.totalSize ?? 0);
  if (models.length >= total) return models;
  throw new SyncerError('import.incomplete', { source, count: models.length, total });
}

function answerIn(body: Uint8Array): Fields {
  try {
    return fieldsOf(JSON.parse(new TextDecoder().decode(body)));
  } catch {
    return {};
  }
}
