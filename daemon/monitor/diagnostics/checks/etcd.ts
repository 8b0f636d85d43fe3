// Checks the etcd of replicas, or of a single syncer. A running replica reports its state. Otherwise, the check
// asks the configured etcd, or looks for the program that each replica would run.

import { errorMessage } from '../../../../proto/error-message.ts';
import { errorMessageKeys, SyncerError } from '../../../../proto/errors.ts';
import type { ClusterView } from '../../../ha/operations.ts';
import { fail, ok, skipped, warn } from '../check.ts';
import type { Check, CheckFinding, EtcdSeen } from '../check.ts';

export const etcd: Check = {
  id: 'etcd',
  async run({ etcd: wanted, running }) {
    if (wanted === undefined) return skipped('doctor.text.etcd-none');
    const missing = running?.replicas && missingMembers(running.replicas);
    if (missing !== undefined) return missing;
    if (running?.etcd !== undefined) return seenBy(running.etcd);
    try {
      const version = await wanted.probe();
      return ok(wanted.own ? 'doctor.text.etcd-program' : 'doctor.text.etcd', {
        place: wanted.place,
        version,
      });
    } catch (thrown) {
      if (thrown instanceof SyncerError) {
        const { text, remedy } = errorMessageKeys(thrown.code);
        const values = Object.entries(thrown.parameters).map(([name, value]) => [
          name,
          String(value),
        ]);
        return fail(text, remedy, Object.fromEntries(values) as Record<string, string>);
      }
      const detail = errorMessage(thrown);
      if (wanted.isOfSingle === true) {
        const values = { subject: wanted.place, reason: 'error', detail };
        return warn('health.text.mapping-not-in-etcd', 'health.remedy.mapping-not-in-etcd', values);
      }
      return fail('doctor.text.etcd-silent', 'doctor.remedy.etcd', { place: wanted.place, detail });
    }
  },
};

function missingMembers({
  problem,
  membersDown,
  spare,
}: Pick<ClusterView, 'problem' | 'membersDown' | 'spare'>): CheckFinding | undefined {
  if (problem?.code === 'no-leader' && problem.reason.type === 'damaged') {
    const values = { reason: 'damaged', detail: problem.reason.detail || 'none' };
    return fail('doctor.text.etcd-damaged', 'health.remedy.no-leader', values);
  }
  if (membersDown !== undefined) {
    const values = {
      subject: membersDown.names.join(', '),
      own: membersDown.areOwn ? 'yes' : 'no',
    };
    return warn('health.text.etcd-member-down', 'health.remedy.etcd-member-down', values);
  }
  if (spare.type !== 'members' || spare.answering >= spare.members) return undefined;
  const { answering, members } = spare;
  return warn('doctor.text.etcd-partly', 'doctor.remedy.etcd-partly', { answering, members });
}

function seenBy({ state, detail, version, members }: EtcdSeen): CheckFinding {
  switch (state) {
    case 'answering':
      return ok('doctor.text.etcd-members', { version, members });
    case 'forming':
      return warn('doctor.text.etcd-forming', 'doctor.remedy.etcd-forming', {
        detail: detail === '' ? 'none' : detail,
      });
    case 'away':
      return fail('doctor.text.etcd-away', 'doctor.remedy.etcd', { detail });
  }
}
