// Excludes a copy from this registry with a new import rule, which the person checks and applies.

import type { InstanceRow } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { loadPart } from '../lib/load-part.ts';
import { router } from '../lib/router.svelte.ts';

/** Where the instance is, as a rule names it; empty: no rule can pick it out. */
export function hostOf({ endpoints }: InstanceRow): string {
  const [, host = ''] =
    /^[^:]+:\/\/(?:[^/@]*@)?(\[[^\]]+\]|[^:/?#]+)/.exec(endpoints[0] ?? '') ?? [];
  return host.replace(/^\[|\]$/g, '');
}

/** Writes the rule before all others, because the first one that matches decides, and shows it. */
export async function leaveOut(daemon: DaemonClient, row: InstanceRow): Promise<void> {
  const { rulesDraft } = await loadPart(import('../rules/draft.svelte.ts'));
  rulesDraft.receive(await daemon.rules({}));
  const match = { cluster: row.originCluster, service: row.key?.name ?? '', address: hostOf(row) };
  // A draft that cannot be read stays as it is. The page says what is wrong with it.
  if (rulesDraft.rules !== undefined) {
    rulesDraft.edit({
      direction: 'import',
      index: 0,
      kind: 'insert',
      rule: { match, action: 'exclude' },
    });
  }
  router.go('rules');
}
