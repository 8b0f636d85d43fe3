// The connection to an OpenID Connect provider: discovery, its clock, and how this client authenticates.

import * as oidc from 'openid-client';
import { fetch, type RequestInit } from 'undici';
import { SyncerError } from '../../../proto/errors.ts';
import { readConfigText } from '../../../proto/system/read-config-text.ts';
import type { Clock } from '../../support/clock.ts';
import { internetAgent } from '../../support/proxy/internet-agent.ts';
import { readPem } from '../../support/pem-file.ts';
import { isMultiTenant, oauthErrorOf } from './provider-errors.ts';

export interface ProviderSettings {
  readonly issuer: string;
  readonly clientId: string;
  readonly secret: string | undefined;
  readonly secretFile: string | undefined;
  /** PEM file of the CAs that the provider's certificate is checked against. */
  readonly ca: string | undefined;
}

export interface Provider {
  readonly config: oidc.Configuration;
  /** The provider's clock minus ours, from the date of its answer, if it has one. */
  readonly clockOffsetMs: number | undefined;
  /** Runs a request to the token endpoint, with each way to send the secret until one is accepted. */
  authenticated<T>(request: (config: oidc.Configuration) => Promise<T>): Promise<T>;
  /** Requests a page without following redirects. */
  get(url: URL): Promise<Response>;
}

const timeoutSeconds = 10;
/** Smaller differences between clocks are normal. */
const toleranceSeconds = 30;

/** Nothing is cached: people sign in rarely, and the provider may change its keys and addresses. */
export async function discover(settings: ProviderSettings, clock: Clock): Promise<Provider> {
  const { issuer, clientId, secretFile } = settings;
  const secret = secretFile === undefined ? settings.secret : readConfigText(secretFile).trim();
  const request = requester(settings.ca);
  // The configuration decides whether plain http is allowed.
  const isPlain = issuer.startsWith('http:');
  let clockOffsetMs: number | undefined;
  const discovered = await oidc.discovery(new URL(issuer), clientId, undefined, undefined, {
    timeout: timeoutSeconds,
    // oxlint-disable-next-line typescript/no-deprecated -- marked so only to stand out
    execute: isPlain ? [oidc.allowInsecureRequests] : [],
    async [oidc.customFetch](url, options) {
      const answer = await request(url, options);
      const date = Date.parse(answer.headers.get('date') ?? '');
      // Google's answer may come from a cache, with its original date.
      const ageMs = (Number(answer.headers.get('age')) || 0) * 1_000;
      if (!Number.isNaN(date)) clockOffsetMs = date + ageMs - clock.nowMs();
      return answer;
    },
  });
  const server = discovered.serverMetadata();
  if (isMultiTenant(server.issuer)) throw new SyncerError('sign-in.multi-tenant', { issuer });

  const skew = Math.round((clockOffsetMs ?? 0) / 1_000);
  const client = {
    // A wrong clock here must not lock people out: the provider's clock counts.
    [oidc.clockSkew]: Math.abs(skew) > toleranceSeconds ? skew : 0,
    [oidc.clockTolerance]: toleranceSeconds,
  };
  const configure = (authentication: oidc.ClientAuth): oidc.Configuration => {
    const config = new oidc.Configuration(server, clientId, client, authentication);
    config.timeout = timeoutSeconds;
    config[oidc.customFetch] = request;
    // oxlint-disable-next-line typescript/no-deprecated -- marked so only to stand out
    if (isPlain) oidc.allowInsecureRequests(config);
    return config;
  };
  const [first, second] = authenticationsOf(secret, server);
  const config = configure(first);
  return {
    config,
    clockOffsetMs,
    authenticated: (run) =>
      run(config).catch((error: unknown) => {
        const isClientRefused = /^(invalid|unauthorized)_client$/.test(
          oauthErrorOf(error)?.error ?? '',
        );
        if (second === undefined || !isClientRefused) throw error;
        return run(configure(second));
      }),
    get: (url) =>
      request(url.href, {
        method: 'GET',
        headers: { accept: 'text/html' },
        body: undefined,
        redirect: 'manual',
        signal: AbortSignal.timeout(timeoutSeconds * 1_000),
      }),
  };
}

/**
 * The metadata lists the methods of all clients, and ours may be registered for only one. A provider that lists none
 * accepts Basic (OpenID Connect Discovery 1.0, 3).
 */
function authenticationsOf(
  secret: string | undefined,
  { token_endpoint_auth_methods_supported: methods = ['client_secret_basic'] }: oidc.ServerMetadata,
): readonly [oidc.ClientAuth, oidc.ClientAuth?] {
  if (secret === undefined) return [oidc.None()];
  const post = oidc.ClientSecretPost(secret);
  if (!methods.includes('client_secret_basic')) return [post];
  return methods.includes('client_secret_post') ? [basic(secret), post] : [basic(secret)];
}

/** The library's own also percent-encodes `-`, `.` and `_`, which Google does not decode. */
function basic(secret: string): oidc.ClientAuth {
  return (_server, { client_id: id }, _body, headers) => {
    const credentials = `${encodeURIComponent(id)}:${encodeURIComponent(secret)}`;
    headers.set('authorization', `Basic ${btoa(credentials)}`);
  };
}

/** Returns a `fetch` that trusts these CAs, and uses the company's proxy. */
function requester(ca: string | undefined): oidc.CustomFetch {
  const tls = ca === undefined ? {} : { ca: readPem(ca) };
  // Without pipelining a connection ends with its answer, and nothing is left open.
  const dispatcher = internetAgent({ tls, pipelining: 0 });
  return async (url, options) => fetch(url, { ...(options as RequestInit), dispatcher });
}
