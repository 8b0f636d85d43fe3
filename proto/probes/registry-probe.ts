// Tries one address of a registry: what answers there, and how fast.

import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import type { ProbeResult } from './result.ts';
import { readBeginning } from '../system/read-beginning.ts';
import { redact } from '../text/redact.ts';
import { withoutOuterBlanks, withPlainScheme, withPlainSigns } from '../text/typed-text.ts';
import { askZooKeeper } from './zookeeper-probe.ts';

/** A registry that takes longer is too slow to be useful. */
const answerTimeoutMs = 5_000;
/** Largest answer that is read. */
const largestAnswerBytes = 16 * 1024 * 1024;
const usualHeaders = { 'x-domain-name': 'default', accept: 'application/json' };

export interface ProbeHints {
  readonly kind?: string | undefined;
  /** Only sent to a server that asks for one, and never with an untrusted certificate. */
  readonly login?: { readonly account: string; readonly password: string } | undefined;
}

interface Answer {
  readonly status: number;
  readonly isTrusted: boolean;
  readonly json: unknown;
  readonly location: string | undefined;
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
export async function probeRegistry(typed: string, hints: ProbeHints = {}): Promise<ProbeResult> {
  const plain = withPlainScheme(withPlainSigns(withoutOuterBlanks(typed)));
  const address = /^\w+:\/\//.test(plain) ? plain : `http://${plain}`;
  if (!URL.canParse(address) || !/^https?:\/\/[^/@]*(?:\/|$)/.test(address))
    return nothing('address', redact(typed));
  const base = address.replace(/\/+$/, '');
  const startMs = performance.now();
  const asZooKeeper = async (): Promise<ProbeResult | undefined> => {
    const version = await askZooKeeper(base);
    const tookMs = Math.round(performance.now() - startMs);
    return version === undefined
      ? undefined
      : { ok: true, found: 'zookeeper', detail: { version, tookMs } };
  };
  // Without a port, HTTP would reach another server of that host.
  const isZooKeeper = hints.kind === 'zookeeper';
  try {
    return (isZooKeeper ? await asZooKeeper() : undefined) ?? (await probeHttp(base, hints));
  } catch (error) {
    return (isZooKeeper ? undefined : await asZooKeeper()) ?? nothing('reason', reasonOf(error));
  }
}

/** If a driver's error `detail` is a redirect, returns the address to use instead. Drivers follow none, as they send credentials. */
export async function findRedirect(address: string, detail: string): Promise<string | undefined> {
  const [isRedirect, target] = /\bredirects to (\S+)|\bHTTP 30\d$/.exec(detail) ?? [];
  if (isRedirect === undefined) return undefined;
  return (await probeRegistry(address)).detail.redirect?.toString() ?? target;
}

async function probeHttp(base: string, { login }: ProbeHints): Promise<ProbeResult> {
  const startMs = performance.now();
  const first = await get(base);
  const tookMs = Math.round(performance.now() - startMs);
  const success = ({ product, at, facts }: Asked, more: ProbeResult['detail']): ProbeResult => ({
    ok: true,
    found: product.kind,
    detail: { ...facts, ...(at !== base && { address: at }), ...more, tookMs },
  });
  const failure = (detail: ProbeResult['detail']): ProbeResult => ({
    ok: false,
    found: 'http',
    detail: { ...detail, tookMs },
  });
  const asked = await Promise.all(products.map((product) => ask(base, product)));
  const match = asked.find(({ facts }) => facts !== undefined);
  if (match !== undefined) {
    return success(match, match.product.kind === 'servicecenter' ? await countContent(base) : {});
  }
  // Only the Eureka driver has a Basic login. One attempt does not lock an account.
  const locked = asked.find(({ product, status }) => product.kind === 'eureka' && status === 401);
  if (locked === undefined) {
    const { status = first.status, redirect } = asked.find((each) => each.redirect) ?? {};
    return failure({ status, ...(redirect !== undefined && { redirect }) });
  }
  if (login === undefined) return failure({ status: 401, login: 'needed' });
  if (!first.isTrusted) return failure({ status: 401, login: 'withheld' });
  const authorization = `Basic ${Buffer.from(`${login.account}:${login.password}`).toString('base64')}`;
  const again = await ask(base, locked.product, { authorization });
  if (again.facts !== undefined) return success(again, { login: 'needed' });
  const { status = first.status } = again;
  return failure({ status, ...((status === 401 || status === 403) && { login: 'refused' }) });
}

type Asked = Awaited<ReturnType<typeof ask>>;
type HeaderValues = Readonly<Record<string, string>>;

async function ask(base: string, product: Product, headers?: HeaderValues) {
  const { prefix, path, facts } = product;
  // Netflix's own Eureka has its API at /eureka/v2.
  const at = base.replace(/\/v2$/, '').endsWith(prefix) ? base : base + prefix;
  const answer = await get(at + path, headers).catch(() => undefined);
  const redirect = answer && redirectedBase(base, new URL(at + path), answer);
  return { product, at, status: answer?.status, facts: answer && facts(answer), redirect };
}

/** Returns the address that takes the place of `base`. A page of the same server, such as its login, is none. */
function redirectedBase(
  base: string,
  asked: URL,
  { status, location }: Answer,
): string | undefined {
  if (status < 300 || status > 399 || location === undefined) return undefined;
  const target = URL.parse(location, asked.href);
  if (target === null || !/^https?:$/.test(target.protocol)) return undefined;
  const rest = asked.pathname.slice(new URL(`${base}/`).pathname.length - 1);
  const whole = target.origin + target.pathname;
  if (whole === asked.origin + asked.pathname) return undefined;
  if (target.pathname.endsWith(rest)) return whole.slice(0, -rest.length);
  return target.origin === asked.origin ? undefined : whole.replace(/\/$/, '');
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

async function get(url: string, headers?: HeaderValues): Promise<Answer> {
  try {
    return await getTrusted(url, headers);
  } catch (error) {
    // Without the headers we send no secrets, so the certificate need not be trusted.
    const { code = '' } = (error instanceof Error ? (error.cause ?? {}) : {}) as { code?: string };
    if (!/SELF_SIGNED|UNABLE_TO|CERT_/.test(code)) throw error;
    return getAnyway(url);
  }
}

async function getAnyway(url: string): Promise<Answer> {
  const signal = AbortSignal.timeout(answerTimeoutMs);
  const options = { rejectUnauthorized: false, signal, headers: usualHeaders };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, options, resolve).on('error', reject).end();
  });
  const json = parsed(await readBeginning(response, largestAnswerBytes));
  const { statusCode: status = 0, headers } = response;
  return { status, isTrusted: false, json, location: headers.location };
}

async function getTrusted(url: string, headers?: HeaderValues): Promise<Answer> {
  const response = await fetch(url, {
    headers: { ...usualHeaders, ...headers },
    signal: AbortSignal.timeout(answerTimeoutMs),
    redirect: 'manual',
  });
  const text = response.body === null ? '' : await readBeginning(response.body, largestAnswerBytes);
  const location = response.headers.get('location') ?? undefined;
  return { status: response.status, isTrusted: true, json: parsed(text), location };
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
