// Tries the address of a registry as a person typed it: what answers there, and how fast.

import { request } from 'node:https';
import type { ProbeResult } from './result.ts';
import { withoutOuterBlanks, withPlainScheme, withPlainSigns } from '../text/typed-text.ts';
import { askZooKeeper } from './zookeeper-probe.ts';

/** A registry that takes longer is too slow to be useful. */
const answerTimeoutMs = 5_000;
/** Largest answer that is read. */
const largestAnswerBytes = 16 * 1024 * 1024;

interface Answer {
  readonly status: number;
  readonly json: unknown;
}

/** A product, with a request that only this one answers in this way. */
interface Product {
  readonly kind: string;
  /** Behind the address, as far as that does not name it already. */
  readonly prefix: string;
  readonly path: string;
  /** `undefined`: another product. */
  readonly facts: (answer: Answer) => Readonly<Record<string, string | number>> | undefined;
}

const products: readonly Product[] = [
  // First: its refusals of other paths look like a ServiceCenter's version.
  { kind: 'kubernetes', prefix: '', path: '/version', facts: ({ json }) => gitVersionIn(json) },
  {
    kind: 'servicecenter',
    prefix: '',
    path: '/v4/default/registry/version',
    facts: ({ json }) => versionIn(json, 'version') ?? versionIn(json, 'apiVersion'),
  },
  {
    kind: 'eureka',
    prefix: '/eureka',
    path: '/apps/delta',
    facts: ({ json }) => (fieldOf(json, 'applications') === undefined ? undefined : {}),
  },
  {
    kind: 'nacos',
    prefix: '/nacos',
    path: '/v1/console/server/state',
    facts: ({ json }) => versionIn(json, 'version'),
  },
  {
    // Needs no login.
    kind: 'nacos',
    prefix: '/nacos',
    path: '/v1/ns/operator/metrics',
    facts: ({ json }) => (typeof fieldOf(json, 'status') === 'string' ? {} : undefined),
  },
  {
    kind: 'nacos',
    prefix: '/nacos',
    path: '/v3/client/ns/instance/list?serviceName=syncer',
    facts: ({ json }) => (isNacosCode(fieldOf(json, 'code')) ? {} : undefined),
  },
  {
    kind: 'consul',
    prefix: '',
    path: '/v1/status/leader',
    facts: ({ status, json }) => (status === 200 && typeof json === 'string' ? {} : undefined),
  },
];

/** Says which registry answers, and at which address where that is another one. Never rejects. */
export async function probeRegistry(typed: string): Promise<ProbeResult> {
  const plain = withPlainScheme(withPlainSigns(withoutOuterBlanks(typed)));
  const address = /^\w+:\/\//.test(plain) ? plain : `http://${plain}`;
  if (!URL.canParse(address) || !/^https?:/.test(address)) return nothing('address', typed);
  const base = address.replace(/\/+$/, '');
  const startMs = performance.now();
  try {
    const first = await get(base);
    const tookMs = Math.round(performance.now() - startMs);
    const found = await Promise.all(products.map((product) => ask(base, product)));
    const match = found.find((result) => result !== undefined);
    if (match === undefined) {
      return { ok: false, found: 'http', detail: { status: first.status, tookMs } };
    }
    const { kind, at, facts } = match;
    const other: Readonly<Record<string, string>> = at === base ? {} : { address: at };
    const counted = kind === 'servicecenter' ? await countContent(base) : {};
    return { ok: true, found: kind, detail: { ...facts, ...other, ...counted, tookMs } };
  } catch (error) {
    const version = await askZooKeeper(base);
    if (version !== undefined) {
      const tookMs = Math.round(performance.now() - startMs);
      return { ok: true, found: 'zookeeper', detail: { version, tookMs } };
    }
    return nothing('reason', reasonOf(error));
  }
}

async function ask(base: string, { kind, prefix, path, facts }: Product) {
  const at = base.endsWith(prefix) ? base : base + prefix;
  const found = await get(at + path).then(facts, () => undefined);
  return found === undefined ? undefined : { kind, at, facts: found };
}

/** Of a ServiceCenter. Its statistics leave out its own service, and every count that is zero. */
async function countContent(base: string): Promise<Readonly<Record<string, string | number>>> {
  const { status, json } = await get(`${base}/v4/default/govern/microservices?options=statistics`);
  if (status === 401 || status === 403) return { login: 'needed' };
  const statistics = fieldOf(json, 'statistics');
  if (statistics === undefined) return {};
  const count = (name: string): number => Number(fieldOf(fieldOf(statistics, name), 'count') ?? 0);
  return { login: 'none', services: count('services'), instances: count('instances') };
}

async function get(url: string): Promise<Answer> {
  try {
    return await getTrusted(url);
  } catch (error) {
    // We send no secrets here, so the certificate need not be trusted.
    const { code = '' } = (error instanceof Error ? (error.cause ?? {}) : {}) as { code?: string };
    if (!/SELF_SIGNED|UNABLE_TO|CERT_/.test(code)) throw error;
    return getAnyway(url);
  }
}

function getAnyway(url: string): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(answerTimeoutMs);
    const asked = request(url, { rejectUnauthorized: false, signal }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        if (text.length <= largestAnswerBytes) text += chunk;
      });
      response.on('error', reject);
      response.on('end', () => {
        resolve({ status: response.statusCode ?? 0, json: parsed(text) });
      });
    });
    asked.on('error', reject);
    asked.end();
  });
}

async function getTrusted(url: string): Promise<Answer> {
  const response = await fetch(url, {
    headers: { 'x-domain-name': 'default', accept: 'application/json' },
    signal: AbortSignal.timeout(answerTimeoutMs),
    redirect: 'manual',
  });
  let text = '';
  const decoder = new TextDecoder();
  for await (const chunk of response.body ?? []) {
    text += decoder.decode(chunk as Uint8Array, { stream: true });
    if (text.length > largestAnswerBytes) break;
  }
  return { status: response.status, json: parsed(text) };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function fieldOf(json: unknown, name: string): unknown {
  return typeof json === 'object' && json !== null ? Reflect.get(json, name) : undefined;
}

/** Many other servers answer with a `code` that is the HTTP status. */
function isNacosCode(code: unknown): boolean {
  return typeof code === 'number' && (code === 0 || code >= 10_000);
}

function versionIn(json: unknown, name: string): { readonly version: string } | undefined {
  const version = fieldOf(json, name);
  return typeof version === 'string' ? { version } : undefined;
}

function gitVersionIn(json: unknown): { readonly version: string } | undefined {
  const version = fieldOf(json, 'gitVersion');
  return typeof version === 'string' ? { version } : undefined;
}

function reasonOf(error: unknown): string {
  // `fetch failed` says nothing; its cause does.
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return cause instanceof Error && cause.message !== '' ? cause.message : String(cause);
}

function nothing(name: string, value: string): ProbeResult {
  return { ok: false, found: 'nothing', detail: { [name]: value } };
}
