// The plan of `syncer config rollback --change`.

import { SyncerError } from '../../../proto/errors.ts';
import { reversed, deriveUndo } from '../../../proto/rules/undo.ts';
import { printLosses } from '../losses.ts';
import { printValues, warnOfMissing } from '../recorded-change.ts';
import { printEffects } from '../rule-effects.ts';
import type { Session } from '../session.ts';

/** Returns what taking the change back would do, and prints it unless JSON is wanted. Rejects with `config.no-undo`. */
export async function planUndo(session: Session, id: string) {
  const client = await session.connect();
  const { entries, missingReplicas } = await client.call('listActivity', {
    cluster: '',
    service: '',
    instance: '',
    action: 'configured',
    beforeMs: (Number.parseInt(id, 36) || 0) + 1,
    limit: 20,
  });
  const { change, node } = entries.find((entry) => entry.change?.id === id) ?? {};
  if (change === undefined) {
    warnOfMissing(session, missingReplicas);
    throw new SyncerError('request.not-found', { kind: 'change', name: id });
  }
  const config = await client.call('getConfig', {});
  const { identity } = await client.call('getState', {});
  const { changes, rules, rollsBack } = deriveUndo(
    change,
    config,
    node === identity?.node ? undefined : node,
  );
  const { values: _, ...verdict } = await client.call('validateConfig', { changes });
  const effects =
    rules === undefined ? undefined : (await client.call('previewRules', { rules })).effects;
  if (!session.json) {
    printValues(session, reversed(change.values));
    if (effects !== undefined) printEffects(session, effects);
    else if (verdict.losses.length > 0) printLosses(session, verdict.losses);
    session.line();
  }
  // Without their secrets, the other values may not fit together.
  const problems = rollsBack ? [] : verdict.problems;
  return {
    ...verdict,
    problems,
    changes,
    effects,
    rollsBack,
    version: config.version,
    file: config.file,
  };
}
