// Eureka's calls that the driver uses (docs/protocols/eureka.md), with parsed answers.

import type { EurekaAddress, EurekaSettings } from './options.ts';
import { decodedCall } from '../../http/json.ts';
import type { Result, RegistryError } from '../../result.ts';
import type { EurekaClient, EurekaRequest } from './client.ts';
import { contentKeys } from '../../codec/metadata-keys.ts';
import {
  decodeApplication,
  decodeListing,
  decodeSingle,
  type EurekaInstance,
  type Listing,
} from './wire.ts';

export interface EurekaApi {
  readonly addresses: readonly EurekaAddress[];
  /** Returns the server in use. */
  address(): EurekaAddress;
  /** Returns the servers that are not in use. */
  others(): readonly EurekaAddress[];
  /** Returns everything. `onlyOwn` leaves out what the server knows of other regions. */
  all(onlyOwn?: boolean, how?: Pick<EurekaRequest, 'signal' | 'address'>): Promise<Result<Listing>>;
  /**
   * Returns the changes of the last three minutes, or `undefined` if the server has no deltas, at
   * present or at all.
   */
  delta(onlyOwn?: boolean): Promise<Result<Listing | undefined>>;
  /**
   * The server does not cache this answer. Returns `undefined` for 404, which is also the answer
   * for an expired lease that is still listed.
   */
  instance(
    app: string,
    id: string,
    how?: Pick<EurekaRequest, 'signal' | 'address'>,
  ): Promise<Result<EurekaInstance | undefined>>;
  /** The server caches this answer, usually for 30 s. */
  application(
    app: string,
    how?: Pick<EurekaRequest, 'signal' | 'address'>,
  ): Promise<Result<readonly EurekaInstance[]>>;
  /** `body` is from `encodeRegistration`. */
  register(app: string, body: string, signal: AbortSignal): Promise<Result<void>>;
  /** Returns `false` if the server does not know the instance. */
  renew(app: string, id: string, signal: AbortSignal): Promise<Result<boolean>>;
  /**
   * Renews without counting towards the threshold of self-preservation. It also ends an operator's override. Returns
   * `false` for an unknown instance, and for an expired lease.
   */
  renewUncounted(app: string, id: string, signal: AbortSignal): Promise<Result<boolean>>;
  /** Returns `false` if the server did not know the instance. */
  cancel(
    app: string,
    id: string,
    signal: AbortSignal,
    address?: EurekaAddress,
  ): Promise<Result<boolean>>;
  /** Sets the status if a registration cannot, and removes an operator's override. */
  setStatus(instance: EurekaInstance, signal: AbortSignal): Promise<Result<void>>;
  /** Returns what the server reports about itself. Missing facts are `undefined`. */
  state(): Promise<ServerState>;
}

export interface ServerState {
  /** The other servers of its cluster, as far as it names them. */
  readonly peers: readonly string[] | undefined;
  /** `in-force`: it evicts no instance, not even a dead one. */
  readonly selfPreservation: 'in-force' | 'not-in-force' | 'off' | undefined;
  /** With fewer renewals in a minute, it preserves itself. */
  readonly fewestRenewals: number | undefined;
}

/** The dashboard breaks off if an instance at Amazon has no `ami-id`. That is no interruption. */
const probe = { method: 'GET', use: 'probe' } as const;
/** No server has a region of this name, so the answer contains only the server's own region. */
const noOtherRegion = '?regions=syncer-none';

export function createApi(
  http: Pick<EurekaClient, 'address' | 'call'>,
  { addresses, preferIpAddress }: Pick<EurekaSettings, 'addresses' | 'preferIpAddress'>,
): EurekaApi {
  const withHost = (instance: EurekaInstance): EurekaInstance =>
    preferIpAddress && instance.ipAddr !== '' && instance.metadata[contentKeys.model] === undefined
      ? { ...instance, hostName: instance.ipAddr }
      : instance;
  const listingIn = (body: unknown): Listing => {
    const { hash, entries } = decodeListing(body);
    if (!preferIpAddress) return { hash, entries };
    return {
      hash,
      entries: entries.map((each) => ({ ...each, instance: withHost(each.instance) })),
    };
  };
  const read = <T>(call: EurekaRequest, decode: (body: unknown) => T): Promise<Result<T>> =>
    decodedCall((check) => http.call({ ...call, check }), decode, `GET ${call.path}`);
  const found = async (call: EurekaRequest): Promise<Result<boolean>> => {
    const answer = await http.call(call);
    if (answer.kind === 'ok') return { ok: true, value: true };
    if (isNotFound(answer)) return { ok: true, value: false };
    return { ok: false, error: answer };
  };

  return {
    addresses,
    address: () => http.address,
    others: () => addresses.filter((address) => address !== http.address),

    all: (onlyOwn = false, how = {}) =>
      read({ method: 'GET', path: `/apps${onlyOwn ? noOtherRegion : ''}`, ...how }, listingIn),

    async delta(onlyOwn = false) {
      const path = `/apps/delta${onlyOwn ? noOtherRegion : ''}`;
      const listing = await read({ method: 'GET', path }, listingIn);
      if (listing.ok || listing.error.kind !== 'refused') return listing;
      const { status } = listing.error;
      return status === 403 || status === 404 ? { ok: true, value: undefined } : listing;
    },

    async instance(app, id, how = {}) {
      const call: EurekaRequest = { method: 'GET', path: pathOf(app, id), ...how };
      const answer = await read(call, (body) => withHost(decodeSingle(body)));
      return !answer.ok && isNotFound(answer.error) ? { ok: true, value: undefined } : answer;
    },

    async application(app, how = {}) {
      const call: EurekaRequest = { method: 'GET', path: pathOf(app), ...how };
      const answer = await read(call, (body) => decodeApplication(body).map(withHost));
      return !answer.ok && isNotFound(answer.error) ? { ok: true, value: [] } : answer;
    },

    register: (app, body, signal) =>
      read({ method: 'POST', path: pathOf(app), body, signal }, () => undefined),

    renew: (app, id, signal) =>
      found({ method: 'PUT', path: pathOf(app, id), signal, expects: 'text' }),

    renewUncounted: (app, id, signal) =>
      found({ method: 'DELETE', path: `${pathOf(app, id)}/status`, signal, expects: 'text' }),

    cancel: (app, id, signal, address) =>
      found({
        method: 'DELETE',
        path: pathOf(app, id),
        signal,
        expects: 'text',
        address,
      }),

    async setStatus({ app, id, status }, signal) {
      const path = `${pathOf(app, id)}/status?value=${status}`;
      // Set an override and end it at once. The status stays, and no override hides later changes.
      for (const method of ['PUT', 'DELETE'] as const) {
        const call: EurekaRequest = { method, path, signal, expects: 'text' };
        const answer = await read(call, () => undefined);
        if (!answer.ok) return answer;
      }
      return { ok: true, value: undefined };
    },

    async state() {
      // Asks only the server in use. The answers, and errors, show nothing about its content.
      const { address } = http;
      const root = address.basePath.replace(/\/eureka$/, '');
      const status = await http.call({ ...probe, address, path: '/status', expects: 'text' });
      const page = await http.call({ ...probe, address, path: `${root}/`, expects: 'page' });
      return {
        peers: status.kind === 'ok' ? peersIn(String(status.body)) : undefined,
        selfPreservation: page.kind === 'ok' ? selfPreservationIn(String(page.body)) : undefined,
        fewestRenewals: page.kind === 'ok' ? fewestRenewalsIn(String(page.body)) : undefined,
      };
    },
  };
}

/**
 * Returns true for an id that Eureka registers and lists, but refuses in later calls (docs/protocols/eureka.md,
 * "API").
 */
export function isUnreachableId(id: string): boolean {
  return /[/\\]|^\.{0,2}$/.test(id);
}

/**
 * Returns true if the server may have refused a call only because of the id. With Spring Security, it
 * does so in all calls but a registration (`StrictHttpFirewall`).
 */
export function isAboutId(error: RegistryError, id: string): boolean {
  return error.kind === 'refused' && /[%;]/.test(id);
}

function isNotFound(error: RegistryError): boolean {
  return error.kind === 'refused' && error.status === 404;
}

function pathOf(app: string, id?: string): string {
  const path = `/apps/${encodeURIComponent(app)}`;
  return id === undefined ? path : `${path}/${encodeURIComponent(id)}`;
}

/** `/status` answers only in XML. */
function peersIn(xml: string): readonly string[] | undefined {
  const match = /<registered-replicas>([^<]*)<\/registered-replicas>/.exec(xml);
  return match?.[1]?.split(',').flatMap((each) => (each.trim() === '' ? [] : [each.trim()]));
}

/** Only the dashboard shows it. */
function selfPreservationIn(page: string): ServerState['selfPreservation'] {
  if (/SELF PRESERVATION MODE IS TURNED OFF/i.test(page)) return 'off';
  const expires = /Lease expiration enabled\s*<\/td>\s*<td>\s*(true|false)/i.exec(page)?.[1];
  if (expires === undefined) return undefined;
  return expires === 'true' ? 'not-in-force' : 'in-force';
}

/** Spring Cloud writes the number as its language does: `1,020`. */
function fewestRenewalsIn(page: string): number | undefined {
  const threshold = /Renews threshold(?:\s*<\/td>\s*<td>|:)\s*(\d[^<R]*)/i.exec(page)?.[1];
  return threshold === undefined ? undefined : Number(threshold.replace(/\D/g, ''));
}
