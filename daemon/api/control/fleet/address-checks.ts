// Tries the new addresses of a change from this machine, whose network a manager cannot see.

import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../../proto/error-message.ts';
import type { AddressCheck } from '../../../../proto/gen/syncer/control/v1/settings.ts';
import { probeJoin } from '../../../../proto/probes/join-probe.ts';
import { redact } from '../../../../proto/text/redact.ts';
import type { ConfigEdit, ConfigError, Requester } from '../../../config/live/types.ts';
import type { Config } from '../../../config/schema.ts';
import { probeRegistryOnce } from '../../../monitor/diagnostics/context.ts';
import type { Clock } from '../../../support/clock.ts';
import type { ControlBackend } from '../ports.ts';

const timeoutMs = 15_000;
const maxJoinAddresses = 16;

/** `before` is missing if the present file has errors. Never rejects. */
export function checkAddresses(
  before: Config | undefined,
  after: Config,
  clock: Clock,
): Promise<AddressCheck[]> {
  const joined = after.gossip.join.filter((one) => before?.gossip.join.includes(one) !== true);
  return Promise.all([
    ...(isDeepStrictEqual(before?.registry, after.registry) ? [] : [checkRegistry(after, clock)]),
    ...joined.slice(0, maxJoinAddresses).map(checkJoin),
  ]);
}

/** Returns the problem of valid edits that lead to the registry of another site, if they do. */
export async function takenRegistry(
  backend: Pick<ControlBackend, 'config' | 'registryProblem'>,
  edits: readonly ConfigEdit[],
  requester: Requester,
): Promise<readonly ConfigError[]> {
  const { config } = backend;
  if (!edits.some(({ key }) => /^registry(?:$|\.(?:kind|addresses|options))/.test(key))) return [];
  // An address that a manager may not set must not be dialled for it either.
  if (config.validate(edits, { requester }).problems.length > 0) return [];
  const after = config.withEdits(edits);
  const problem = after && (await backend.registryProblem(after));
  return problem === undefined ? [] : [problem];
}

/** With its driver, so that the login and the certificates are tried, too. */
async function checkRegistry(config: Config, clock: Clock): Promise<AddressCheck> {
  const { addresses, credentials } = config.registry;
  const failure = await probeRegistryOnce(config, clock, AbortSignal.timeout(timeoutMs)).then(
    ({ error }) => error && (error.detail || error.reason),
    errorMessage,
  );
  return {
    key: 'registry.addresses',
    address: addresses.join(', '),
    result: failure === undefined ? 'ok' : 'failed',
    detail: redact(failure ?? '', [credentials.password ?? '', credentials.token ?? '']),
  };
}

async function checkJoin(address: string): Promise<AddressCheck> {
  const { ok, found, detail } = await probeJoin(address);
  // The members of a closed pool say nothing to a caller without its key.
  const result = ok ? 'ok' : found === 'silent' ? 'open' : 'failed';
  const reason = result === 'failed' ? String(detail.reason ?? found) : '';
  return { key: 'gossip.join', address, result, detail: reason };
}
