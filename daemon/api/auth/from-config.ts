// Builds sign-in from the configuration.

import { hostname } from 'node:os';
import type { SyncerError } from '../../../proto/errors.ts';
import type { Config } from '../../config/schema.ts';
import { createSignIn, type SignIn } from './sign-in.ts';
import { hostPort, isLoopback, isWildcard } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';

type Settings = Pick<Config, 'ui'>;

/** Returns `undefined` if no provider is configured. */
export function signInOf({ ui }: Settings, clock: Clock): SignIn | undefined {
  const { issuer, clientId, secret, secretFile, ca } = ui.signIn;
  if (issuer === undefined || clientId === undefined) return undefined;
  const { claim, scopes, domains, trustEmail, administrators, operators, viewers } = ui.signIn;
  const allowed = { administrator: administrators, operator: operators, viewer: viewers };
  const provider = { issuer, clientId, secret, secretFile, ca };
  const policy = { claim, domains, trustEmail, allowed };
  return createSignIn({ ...provider, ...policy, scopes }, clock);
}

/** Tries the sign-in for `syncer doctor`. Rejects with what keeps everybody out. */
export async function probeSignIn(
  settings: Settings,
  clock: Clock,
): Promise<{
  readonly clockOffsetMs: number | undefined;
  readonly warning: SyncerError | undefined;
}> {
  const { ui } = settings;
  const found = await signInOf(settings, clock)?.probe(`${ui.url ?? likelyUrl(ui)}sign-in/done`);
  const { clockOffsetMs, redirectError, risk } = found ?? {};
  // Without `ui.url`, people may use another name for this machine than the one that was tried.
  if (redirectError !== undefined && ui.url !== undefined) throw redirectError;
  return { clockOffsetMs, warning: risk ?? redirectError };
}

function likelyUrl({ bind }: Config['ui']): string {
  const { host = '', port = 0 } = bind ?? {};
  if (isLoopback(host)) return `http://${hostPort(host, port)}/`;
  return `https://${hostPort(isWildcard(host) ? hostname() : host, port)}/`;
}
