// Why an instance is here, step by step, as the engine would tell.

import type { Explanation, InstanceRow } from '../../../daemon/sync/types.ts';
import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';

export function explain(
  rows: readonly InstanceRow[],
  subject: string,
  activity: Explanation['history'],
): Explanation {
  const row = rows.find(({ instance, key, originInstanceId }) =>
    [instance.instanceId, originInstanceId, key.name, instance.serviceId].includes(subject),
  );
  if (row === undefined) {
    const verdict = textOf('reason.verdict-nothing');
    return { subject, found: 'nothing', verdict: [verdict], steps: [], history: [] };
  }
  const { key, originCluster: site, originServiceId, sinceMs, state } = row;
  const history = activity.filter(({ instance }) => instance === row.instance.instanceId);
  const place = `${key.app}/${key.name}`;
  const revision = 47_902;
  const step = (code: string, text: Text, timeMs?: number) => ({ timeMs, code, text });
  const steps =
    state === 'native'
      ? [
          step('native', textOf('reason.native', { service: `${place} ${key.version}` })),
          step('exported', textOf('reason.exported', { revision, epoch: '01JDFB3Z8W' }), sinceMs),
        ]
      : [
          step('received', textOf('reason.received', { revision, cluster: site }), sinceMs),
          step(
            'import',
            textOf('reason.import', { cluster: site, id: originServiceId.slice(0, 12), place }),
          ),
          step(state, row.stateReason ?? textOf('reason.copy-in-sync')),
          step('lease', textOf('reason.lease-end'), row.leaseUntilMs),
        ];
  const verdict = textOf(`reason.verdict-${state}`, state === 'native' ? {} : { cluster: site });
  return { subject, found: 'instance', verdict: [verdict], steps, history };
}
