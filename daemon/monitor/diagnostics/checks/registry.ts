// Checks that the registry answers, reports its version, and accepts our credentials.

import { inOneReason, type Reason } from '../../../model/reason.ts';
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
  async run({ registryAddresses, registryTls, askDriver, running }, signal) {
    // A probe would find that it answers, and not what it lacks. A registry that is only empty may be new.
    const condition = running?.sync.condition;
    const count = condition?.state === 'unknown' ? (condition.missing?.instances ?? 0) : 0;
    if (count > 0)
      return warn('doctor.text.registry-lost', 'doctor.remedy.registry-lost', { count });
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
      return (
        warningOf(warnings) ??
        ok('doctor.text.registry', {
          address,
          version: version === '' ? 'unknown' : version,
          took: roundMs === undefined ? '' : { durationMs: roundMs },
          measured: roundMs === undefined ? 'no' : 'yes',
        })
      );
    }
    if (askDriver !== undefined) return findingOf(await askDriver(signal));
    const findings: CheckFinding[] = [];
    for (const address of registryAddresses)
      findings.push(await probe(address, signal, registryTls));
    const bad = findings.filter(({ status }) => status !== 'ok');
    // One working address is enough, so the others only cause a warning.
    const [worst] = bad;
    if (worst === undefined) return findings[0] ?? noAddress();
    return bad.length < findings.length ? { ...worst, status: 'warn' } : worst;
  },
};

function warningOf(reasons: readonly Reason[] = []): CheckFinding | undefined {
  const warnings = inOneReason(reasons);
  return warnings && warn('health.text.risky-setting', 'health.remedy.risky-setting', { warnings });
}

function findingOf({ address, version, error, tookMs, warnings }: RegistryProbe): CheckFinding {
  if (error === undefined) {
    const took = { durationMs: tookMs };
    const values = { address, version: version || 'unknown', measured: 'yes', took };
    return warningOf(warnings) ?? ok('doctor.text.registry', values);
  }
  const { reason, detail } = error;
  if (reason === 'replaced') {
    return fail('errors.registry.replaced.text', 'errors.registry.replaced.remedy', { detail });
  }
  return reason === 'refused-rights'
    ? fail('doctor.text.registry-refuses', 'doctor.remedy.registry-rights', { address, detail })
    : fail('doctor.text.registry-silent', 'doctor.remedy.registry-silent', { address, detail });
}

async function probe(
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
  if (answer.status >= 400 || answer.version === '') {
    return warn('doctor.text.registry-strange', 'doctor.remedy.registry-strange', {
      address,
      status: answer.status,
    });
  }
  return ok('doctor.text.registry', {
    address,
    version: answer.version,
    measured: 'yes',
    took: { durationMs: answer.roundTripMs },
  });
}

function noAddress(): CheckFinding {
  return fail('doctor.text.registry-none', 'doctor.remedy.registry-none');
}
