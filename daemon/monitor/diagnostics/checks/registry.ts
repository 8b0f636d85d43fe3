// Checks that the registry answers, reports its version, and accepts our credentials.

import { ownerValues } from '../../health/assess.ts';
import { findRedirect } from '../../../../proto/probes/registry-probe.ts';
import { pagePathOf } from '../../../../proto/text/registry-address.ts';
import { because, inOneReason, type Reason } from '../../../model/reason.ts';
import { testedInsteadOf } from '../../../registry/catalog/tested-versions.ts';
import { badServerText, balancerIn } from '../../health/sync-conditions.ts';
import {
  fail,
  ok,
  warn,
  type Check,
  type CheckContext,
  type CheckFinding,
  type RegistryProbe,
} from '../check.ts';
import { askRegistry } from '../registry-probe.ts';

export const registry: Check = {
  id: 'registry',
  async run(context, signal) {
    const { registryAddresses, askDriver, running } = context;
    const { condition, registry: facts } = running?.sync ?? {};
    if (condition?.state === 'unknown' && condition.reason === 'replaced')
      return wrongRegistry(condition);
    if (condition?.state === 'unknown' && condition.reason === 'differing-nodes') {
      const { detail } = condition;
      const values = { known: 'told', detail, ...balancerIn(detail, facts?.address ?? '') };
      return fail(
        'errors.registry.differing-nodes.text',
        'errors.registry.differing-nodes.remedy',
        values,
      );
    }
    const finding = await checkRegistry(context, signal);
    // A probe asks only for the version, which may be the one answer that is in order.
    if (
      finding.status === 'ok' &&
      condition?.state === 'unknown' &&
      condition.reason === 'bad-answer'
    ) {
      const { detail } = condition;
      return fail('errors.registry.bad-answer.text', 'errors.registry.bad-answer.remedy', {
        detail,
      });
    }
    const servers = (await context.countServers?.()) ?? registryAddresses.length;
    // The daemon's last read may be seconds old, and a ServiceCenter tells its version even without its database.
    const isRead = condition?.state === 'answering';
    if (servers < 2 && !isRead && (askDriver !== undefined || finding.status !== 'ok'))
      return finding;
    const failing = ((await context.checkServers?.()) ?? []).filter(
      ({ kind, detail }) =>
        servers > 1 || ['silent', 'unreachable'].includes(kind) || detail.startsWith('HTTP 5'),
    );
    if (servers < 2 && failing.length === 0) return finding;
    const areAllBad = failing.length >= servers;
    if (areAllBad && finding.status === 'fail') return finding;
    // Only the daemon knows of failed writes and stale data.
    const known = (facts?.badServers ?? []).filter(
      ({ kind, isPast }) => isPast || kind === 'stale',
    );
    const bad = new Map([...known, ...failing].map((each) => [each.address, badServerText(each)]));
    const fault = inOneReason([...bad.values()]);
    if (fault === undefined) return finding;
    return (areAllBad ? fail : warn)('health.text.bad-server', 'health.remedy.bad-server', {
      fault,
    });
  },
};

async function checkRegistry(
  { registryKind: kind, registryAddresses, registryTls, askDriver, running }: CheckContext,
  signal: AbortSignal,
): Promise<CheckFinding> {
  // A probe would find that it answers, and not what it lacks. A registry that is only empty may be new.
  const condition = running?.sync.condition;
  const count = condition?.state === 'unknown' ? (condition.missing?.instances ?? 0) : 0;
  if (count > 0) return warn('doctor.text.registry-lost', 'doctor.remedy.registry-lost', { count });
  if (running?.sync.condition.state === 'answering') {
    const { address, version, roundMs, findings, warnings } = running.sync.registry;
    const services = findings['unreadable-services'];
    if (services !== undefined) {
      const values = { address, services };
      return warn(
        'doctor.text.registry-unreadable-services',
        'doctor.remedy.registry-unreadable-services',
        values,
      );
    }
    return answering(kind, { address, version, tookMs: roundMs, warnings });
  }
  if (askDriver !== undefined) return findingOf(kind, await askDriver(signal));
  const findings: CheckFinding[] = [];
  for (const address of registryAddresses)
    findings.push(await probe(kind, address, signal, registryTls));
  const bad = findings.filter(({ status }) => status !== 'ok');
  // One working address is enough, so the others only cause a warning.
  const [worst] = bad;
  if (worst === undefined) return findings[0] ?? noAddress();
  return bad.length < findings.length ? { ...worst, status: 'warn' } : worst;
}

interface Answer {
  readonly address: string;
  readonly version: string;
  readonly tookMs: number | undefined;
  readonly warnings?: readonly Reason[] | undefined;
}

/** An untested version is named, but is no warning: most of them work, and nothing needs to be done. */
function answering(
  kind: string,
  { address, version, tookMs, warnings: own = [] }: Answer,
): CheckFinding {
  const tested = testedInsteadOf(kind, version)?.join(', ');
  const note = tested === undefined ? undefined : because('untested-version', { version, tested });
  const warnings = inOneReason(note === undefined || own.length === 0 ? own : [...own, note]);
  if (warnings !== undefined)
    return warn('health.text.risky-setting', 'health.remedy.risky-setting', { warnings });
  const found = ok('doctor.text.registry', {
    address,
    version: version || 'unknown',
    took: tookMs === undefined ? '' : { durationMs: tookMs },
    measured: tookMs === undefined ? 'no' : 'yes',
  });
  return note === undefined
    ? found
    : { ...found, text: because('both', { first: found.text, rest: note }) };
}

function wrongRegistry({
  detail,
  owner,
}: {
  readonly detail: string;
  readonly owner?: string;
}): CheckFinding {
  const values = { detail, ...ownerValues(owner) };
  return fail('errors.registry.replaced.text', 'errors.registry.replaced.remedy', values);
}

async function findingOf(kind: string, probed: RegistryProbe): Promise<CheckFinding> {
  const { address, error } = probed;
  if (error === undefined) return answering(kind, probed);
  const { reason, detail } = error;
  if (reason === 'replaced') return wrongRegistry(error);
  const redirect = await otherAddress(address, detail);
  if (redirect !== undefined) return redirect;
  return reason === 'refused-rights'
    ? fail('doctor.text.registry-refuses', 'doctor.remedy.registry-rights', { address, detail })
    : fail('doctor.text.registry-silent', 'doctor.remedy.registry-silent', { address, detail });
}

async function probe(
  kind: string,
  address: string,
  signal: AbortSignal,
  tls: CheckContext['registryTls'],
): Promise<CheckFinding> {
  const answer = await askRegistry(address, signal, tls);
  if (answer.kind === 'silent') {
    return fail('doctor.text.registry-silent', 'doctor.remedy.registry-silent', {
      address,
      detail: answer.detail,
    });
  }
  if (answer.status === 401 || answer.status === 403) {
    return fail('doctor.text.registry-rights', 'doctor.remedy.registry-rights', {
      address,
      status: answer.status,
    });
  }
  const redirect = await otherAddress(address, `HTTP ${answer.status}`);
  if (redirect !== undefined) return redirect;
  if (answer.status >= 400 || answer.version === '') {
    return warn('doctor.text.registry-strange', 'doctor.remedy.registry-strange', {
      address,
      status: answer.status,
    });
  }
  return answering(kind, { address, version: answer.version, tookMs: answer.roundTripMs });
}

async function otherAddress(address: string, detail: string): Promise<CheckFinding | undefined> {
  const page = detail.includes('HTTP 404') ? pagePathOf(address) : undefined;
  if (page !== undefined)
    return fail('doctor.text.registry-path', 'doctor.remedy.registry-path', { address, ...page });
  const instead = await findRedirect(address, detail);
  if (instead === undefined) return undefined;
  return fail('doctor.text.registry-redirects', 'doctor.remedy.registry-redirects', {
    address,
    instead,
  });
}

function noAddress(): CheckFinding {
  return fail('doctor.text.registry-none', 'doctor.remedy.registry-none');
}
