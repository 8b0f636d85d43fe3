// Runs the self-checks in parallel, and yields each result as it arrives.

import { errorMessage } from '../../../proto/error-message.ts';
import { textOf } from '../../../proto/status/health.ts';
import { isPeerCheck, peersCheckId } from '../../../proto/status/checks.ts';
import { wrongArgument } from '../../../proto/errors.ts';
import { advertiseAddress } from './checks/advertise-address.ts';
import { bindAddress } from './checks/bind-address.ts';
import { calls } from './checks/calls.ts';
import { dataDirectory } from './checks/data-directory.ts';
import { diskSpace } from './checks/disk-space.ts';
import { etcd } from './checks/etcd.ts';
import { firewall } from './checks/firewall.ts';
import { joinNames } from './checks/join-names.ts';
import { joinPorts } from './checks/join-ports.ts';
import { localNetwork } from './checks/local-network.ts';
import { openFiles } from './checks/open-files.ts';
import { openPorts } from './checks/open-ports.ts';
import { peerClocks } from './checks/peer-clocks.ts';
import { ports } from './checks/ports.ts';
import { readLoad } from './checks/read-load.ts';
import { registry } from './checks/registry.ts';
import { registryClock } from './checks/registry-clock.ts';
import { relays } from './checks/relays.ts';
import { signIn } from './checks/sign-in.ts';
import { site } from './checks/site.ts';
import { store } from './checks/store.ts';
import { peerChecks } from './peer-checks.ts';
import { skipped, type Check, type CheckContext, type CheckResult } from './check.ts';

/** All checks of this site, in the order in which a person would look. */
export const checks: readonly Check[] = [
  dataDirectory(),
  diskSpace,
  openFiles,
  store,
  bindAddress,
  ports,
  firewall(),
  ...(process.platform === 'darwin' ? [localNetwork] : []),
  openPorts,
  advertiseAddress,
  registry,
  registryClock,
  readLoad,
  etcd,
  joinNames,
  joinPorts,
  relays,
  calls,
  peerClocks,
  signIn,
  site,
];

/** These need a registry, or streams with other sites. */
const notAtWorkstations: readonly Check[] = [registry, registryClock, readLoad, peerClocks];

/** A shared check does not end with the request that began it, but after this time. */
const sharedTimeoutMs = 60_000;

/** The checks that one daemon is running, by id. */
export type SharedRuns = Map<string, Promise<CheckResult>>;

/**
 * Runs the named checks, or all, and yields each result as it arrives. Throws `request.wrong-argument` for an unknown
 * name. A daemon starts each check `inTurn`, which limits the time that requests take.
 */
export async function* runChecks(
  context: CheckContext,
  ids: readonly string[],
  signal: AbortSignal,
  shared?: SharedRuns,
  inTurn = (start: () => Promise<CheckResult>) => start(),
): AsyncGenerator<CheckResult> {
  const run = (check: Check): Promise<CheckResult> =>
    shared === undefined
      ? runOne(check, context, signal)
      : inTurn(() => runShared(check, context, shared));
  const running = new Map(selected(context, ids).map((check) => [check.id, run(check)] as const));
  while (running.size > 0 && !signal.aborted) {
    const result = await Promise.race(running.values());
    running.delete(result.id);
    yield result;
  }
}

function selected(context: CheckContext, ids: readonly string[]): readonly Check[] {
  const all = [...peerChecks(context), ...checks];
  const unknown = ids.find((id) => !all.some((check) => check.id === id));
  if (unknown !== undefined) {
    const names = [peersCheckId, 'peer:SITE', ...checks.map(({ id }) => id)];
    throw wrongArgument('check', unknown, names.join(', '));
  }
  const isWanted = ({ id }: Check): boolean =>
    ids.includes(id) || (ids.includes(peersCheckId) && isPeerCheck(id));
  return ids.length === 0 ? all : all.filter(isWanted);
}

function runShared(check: Check, context: CheckContext, shared: SharedRuns): Promise<CheckResult> {
  const known = shared.get(check.id);
  if (known !== undefined) return known;
  const result = runOne(check, context, AbortSignal.timeout(sharedTimeoutMs));
  shared.set(check.id, result);
  // `runOne` never rejects.
  void result.then(() => shared.delete(check.id));
  return result;
}

async function runOne(
  check: Check,
  context: CheckContext,
  signal: AbortSignal,
): Promise<CheckResult> {
  const startMs = context.clock.monotonicMs();
  const durationMs = (): number => context.clock.monotonicMs() - startMs;
  try {
    const isMoot = context.isWorkstation === true && notAtWorkstations.includes(check);
    const finding = isMoot ? skipped('doctor.text.workstation') : await check.run(context, signal);
    return { id: check.id, ...finding, durationMs: durationMs() };
  } catch (thrown) {
    const detail = errorMessage(thrown);
    return {
      id: check.id,
      status: 'fail',
      text: textOf('doctor.text.check-broken', { check: check.id, detail }),
      remedy: textOf('doctor.remedy.check-broken'),
      durationMs: durationMs(),
    };
  }
}
