// Why an instance is here, step by step, as the engine would tell.

import type { InstanceRow } from '../../../daemon/sync/types.ts';
import type { ExplainStep, Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';

export function instanceSteps(row: InstanceRow): readonly ExplainStep[] {
  const { key, originCluster: site, originServiceId, sinceMs, state } = row;
  const place = `${key.app}/${key.name}`;
  const revision = 47_902;
  const step = (code: string, text: Text, timeMs?: number) => ({ timeMs, code, text });
  return state === 'native'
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
}
