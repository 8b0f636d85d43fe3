// The auth-provider `oidc` of a kubeconfig: its ID token, which is renewed with the refresh token.
// openid-client is not used, because it rejects answers that kubectl accepts, and the refresh token
// in such an answer would be lost.

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { fetch, type RequestInit } from 'undici';
import * as z from 'zod';
import { errorMessage } from '../../../../proto/error-message.ts';
import { redact } from '../../../../proto/text/redact.ts';
import { environmentProxy } from '../../../../proto/proxy/variables.ts';
import { dispatcherOf } from './dispatcher.ts';
import { readKubeconfigFile } from './kubeconfig-file.ts';
import type { OidcUser } from './kubeconfig.ts';
import { material, pemOf } from './material.ts';
import { checkWritable, storeTokens, type RenewedTokens } from './oidc-store.ts';
import { renewalMarginMs, type Credential, type Issue } from './renewal.ts';

type Config = Readonly<Record<string, string | undefined>>;

const timeoutMs = 20_000;
const answerShape = z
  .object({
    token_endpoint: z.string().nullish(),
    id_token: z.string().nullish(),
    refresh_token: z.string().nullish(),
    error: z.string().nullish(),
    error_description: z.string().nullish(),
  })
  .catch({});

/** Returns the source of this user's ID tokens. */
export function oidcTokens(user: OidcUser, nowMs: () => number): Issue {
  /** Kept until it is in the file, because the spent refresh token must not be sent again. */
  let unsaved: RenewedTokens | undefined;
  const save = async (): Promise<void> => {
    if (unsaved !== undefined) await storeTokens(user.file, unsaved).catch(notWritable);
    unsaved = undefined;
  };
  const renew = async (config: Config): Promise<Credential> => {
    const spent = config['refresh-token'];
    if (spent === undefined) throw new Error('there is no refresh-token; log in again');
    await checkWritable(user.file).catch(notWritable);
    const tokens = await refreshed(user, config, spent);
    unsaved = tokens;
    await save();
    if (tokens.id !== undefined) return credentialOf(tokens.id);
    throw new Error("the provider gave no ID token; log in again, with the scope 'openid'");
  };

  return async (refused) => {
    await save();
    const config = configOf(user);
    const token = config['id-token'];
    const stored =
      token === undefined || token === refused?.token ? undefined : credentialOf(token);
    const leftMs = (stored?.expiresMs ?? 0) - nowMs();
    // kubectl renews 10 seconds before the end, so the two do not use one refresh token at once.
    if (stored !== undefined && leftMs > renewalMarginMs) return stored;
    try {
      return await renew(config);
    } catch (error) {
      if (stored !== undefined && leftMs > 0) return stored;
      const secrets = [config['refresh-token'], config['client-secret']];
      const reason = redact(
        errorMessage(error),
        secrets.filter((each) => each !== undefined),
      );
      // oxlint-disable-next-line preserve-caught-error -- the provider may repeat a secret
      throw new Error(`the id-token of '${user.name}' in ${user.file} was not renewed: ${reason}`);
    }
  };
}

function notWritable(error: unknown): never {
  throw new Error(
    `the syncer must be able to store new tokens in the kubeconfig: ${errorMessage(error)}`,
  );
}

function configOf({ file, name, issuer, clientId }: OidcUser): Config {
  const found = readKubeconfigFile(file).users.find((each) => each.name === name);
  const config = found?.user['auth-provider']?.config;
  if (
    config !== undefined &&
    config['idp-issuer-url'] === issuer &&
    config['client-id'] === clientId
  ) {
    return config;
  }
  throw new Error(`${file} no longer has the user '${name}' of ${issuer}; restart the syncer`);
}

/** The API server checks the token, so only its end matters here. */
function credentialOf(token: string): Credential {
  try {
    const claims: unknown = JSON.parse(
      Buffer.from(token.split('.')[1] ?? '', 'base64url').toString(),
    );
    return { token, expiresMs: 1_000 * z.object({ exp: z.coerce.number() }).parse(claims).exp };
  } catch {
    return { token, expiresMs: 0 };
  }
}

async function refreshed(user: OidcUser, config: Config, spent: string): Promise<RenewedTokens> {
  const { issuer, clientId, file } = user;
  if (issuer === undefined || clientId === undefined) {
    throw new Error('its auth-provider needs idp-issuer-url and client-id');
  }
  // Unlike other paths, kubectl takes this one as relative to its working directory.
  const folder = existsSync(config['idp-certificate-authority'] ?? '') ? '.' : dirname(file);
  const ca = pemOf(material(config, 'idp-certificate-authority', folder));
  const discovery = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
  const { token_endpoint: endpoint, status } = await ask(discovery, ca);
  if (typeof endpoint !== 'string') {
    throw new Error(`${discovery} names no token_endpoint (HTTP ${status})`);
  }
  const secret = config['client-secret'];
  const post = (headers: Record<string, string>, fields: Record<string, string>) => {
    const grant = { grant_type: 'refresh_token', refresh_token: spent, ...fields };
    return ask(endpoint, ca, { method: 'POST', headers, body: new URLSearchParams(grant) });
  };
  // Like kubectl, name the client in the header first, and else in the form.
  const account = [clientId, secret ?? ''].map(encodeURIComponent).join(':');
  const first = await post({ authorization: `Basic ${btoa(account)}` }, {});
  const inForm = {
    client_id: clientId,
    ...(secret === undefined ? {} : { client_secret: secret }),
  };
  const answer = first.ok ? first : await post({}, inForm);
  if (answer.ok) {
    const [id, refresh = spent] = [answer.id_token, answer.refresh_token].map((token) =>
      token === null || token === '' ? undefined : token,
    );
    return { spent, refresh, id };
  }
  const failure = first.error === 'invalid_grant' ? first : answer;
  const words = [`HTTP ${failure.status}`, failure.error, failure.error_description];
  const remedy = failure.status < 500 ? '; log in again' : '';
  throw new Error(`${endpoint} answered ${words.filter(Boolean).join(' ').slice(0, 300)}${remedy}`);
}

async function ask(url: string, ca: string | undefined, request: RequestInit = {}) {
  const dispatcher = dispatcherOf({ ca }, environmentProxy(url, process.env), timeoutMs);
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const response = await fetch(url, { ...request, dispatcher, signal });
    const body = answerShape.parse(await response.json().catch(() => undefined));
    return { ...body, ok: response.ok, status: response.status };
  } catch (error) {
    throw new Error(`${url}: ${errorMessage((error as Error).cause ?? error)}`, { cause: error });
  } finally {
    await dispatcher.destroy();
  }
}
