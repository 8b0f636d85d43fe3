// Turns the errors of openid-client and of the network into `sign-in.*`.

import * as oidc from 'openid-client';
import * as z from 'zod';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';

/** An error as OAuth 2.0 defines it. */
export interface OAuthError {
  readonly error: string;
  readonly description: string | undefined;
}

/** What the library attaches if the provider has another issuer than the configured one. */
const otherIssuer = z.object({
  cause: z.object({ attribute: z.literal('issuer'), body: z.object({ issuer: z.string() }) }),
});

/** Returns the provider's own error, if that is what was thrown. */
export function oauthErrorOf(thrown: unknown): OAuthError | undefined {
  if (
    thrown instanceof oidc.AuthorizationResponseError ||
    thrown instanceof oidc.ResponseBodyError
  ) {
    return { error: thrown.error, description: thrown.error_description };
  }
  if (!(thrown instanceof oidc.WWWAuthenticateChallengeError)) return undefined;
  // Without an error, the challenge asks for other credentials.
  const { error = 'invalid_client', error_description: description } =
    thrown.cause[0]?.parameters ?? {};
  return { error, description };
}

/** The remedy depends on `error`. */
export function refusal(issuer: string, { error, description }: OAuthError): SyncerError {
  const reason = [error, description?.replace(/\.$/, '')].filter(Boolean).join(': ');
  return new SyncerError('sign-in.refused', { issuer, error, reason });
}

/** Entra ID's `common` and `organizations` publish a template, and accept the accounts of every tenant. */
export function isMultiTenant(published: string): boolean {
  return published.includes('{tenantid}');
}

export function failure(thrown: unknown, issuer: string): SyncerError {
  if (thrown instanceof SyncerError) return thrown;
  const refused = oauthErrorOf(thrown);
  if (refused !== undefined) return refusal(issuer, refused);
  const published = otherIssuer.safeParse(thrown).data?.cause.body.issuer;
  if (published !== undefined) {
    return isMultiTenant(published)
      ? new SyncerError('sign-in.multi-tenant', { issuer })
      : new SyncerError('sign-in.other-issuer', { issuer, published });
  }
  const [deepest = thrown] = causesOf(thrown).slice(-1);
  const code = codeOf(deepest);
  const reason = errorMessage(deepest);
  if (/CERT|SELF_SIGNED|UNABLE_TO_VERIFY|ALTNAME|SSL/.test(code)) {
    return new SyncerError('sign-in.certificate', { issuer, reason }, thrown);
  }
  if (code.startsWith('OAUTH_') && code !== 'OAUTH_TIMEOUT') {
    return new SyncerError('sign-in.bad-answer', { issuer, reason }, thrown);
  }
  return new SyncerError('sign-in.away', { issuer, reason: reason || code }, thrown);
}

function causesOf(thrown: unknown): readonly unknown[] {
  const causes = [thrown];
  for (let next = thrown; next instanceof Error && next.cause instanceof Error; next = next.cause) {
    causes.push(next.cause);
  }
  return causes;
}

function codeOf(thrown: unknown): string {
  const code = typeof thrown === 'object' && thrown !== null && 'code' in thrown ? thrown.code : '';
  return typeof code === 'string' ? code : '';
}
