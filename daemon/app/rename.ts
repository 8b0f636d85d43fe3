// `syncer rename`: this site becomes its own successor. It keeps its data, its registry and its addresses.

import { SyncerError, wrongArgument } from '../../proto/errors.ts';
import { shellWord } from '../../proto/text/typed-text.ts';
import { applyEdits } from '../config/live/edit.ts';
import { memberName } from '../config/site-name.ts';
import { poolName } from '../config/values.ts';
import { formerNames, markNames } from '../mesh/trust/closed-marker.ts';
import { outsidePlaces } from '../store/data-dir/outside.ts';
import type { ControlParts } from './control-parts.ts';
import { configOf, loadChecked } from './load-checked.ts';
import { readMoveRecord, updateMoveRecord } from '../move/record.ts';
import { siteFlagsOf } from '../move/retired-flags.ts';
import type { StartContext } from './start-context.ts';

/** The other sites keep the copies for this long, whatever their absence policy. */
const restartMs = 120_000;

/** Rejects with `pool.cannot-rename`, `store.unwritable` or a problem of the settings, and then changes nothing. */
export async function renameSite(
  context: StartContext,
  parts: ControlParts,
  name: string,
  dryRun: boolean,
): Promise<void> {
  const { config, input, logger } = context;
  if (poolName.safeParse(name).data !== name)
    throw wrongArgument('name', name, { key: 'config.expects.new-name' });
  const obstacle = findObstacle(context, parts, name);
  if (obstacle !== undefined) {
    throw new SyncerError('pool.cannot-rename', { name: shellWord(name), sites: '', ...obstacle });
  }
  // With invalid settings, the restart would use the previous ones, and so the old name.
  if (input !== undefined) configOf(loadChecked(input));
  if (dryRun) return;
  parts.site.security.pool?.rename(config.dataDir, name);
  const markers = outsidePlaces(config.dataDir, context.configAccess.view().file);
  markNames(markers, [name, config.clusterName, ...formerNames(markers, config.clusterName)]);
  // The membership decides the name, so settings that cannot be written only cause a notice.
  await updateSettings(context, name).catch((error: unknown) =>
    logger.warn({ err: error }, 'the new name could not be written to the settings'),
  );
  logger.info({ from: config.clusterName, to: name }, `restarting as ${name}`);
  parts.restartWithin(restartMs).catch(() => context.requestExit('restart'));
}

function findObstacle({ config }: StartContext, parts: ControlParts, name: string) {
  const { site, claim, engine, membership } = parts;
  const { pool, mode } = site.security;
  if (pool === undefined || pool.expulsion !== undefined) {
    return { why: mode === 'open' || mode === 'own' ? 'open' : 'outside' };
  }
  const { roster } = pool;
  if (!roster.isClosed) return { why: 'closing' };
  if (claim.tag === 'duplicate') return { why: 'duplicate' };
  if (memberName(config.dataDir) !== pool.site) return { why: 'restarting' };
  // Other sites may still have copies, pauses and rules under a name that was used before.
  if (roster.has(name) || roster.expelledSites.includes(name)) return { why: 'taken' };
  const hasReplicas = membership.view.replicas.some(
    (one) => one.name !== site.node && one.status !== 'left',
  );
  if (config.mode === 'cluster' || hasReplicas) return { why: 'replicas' };
  const isMoving = engine.status().moves?.some(({ from, to }) => [from, to].includes(pool.site));
  if (isMoving === true || readMoveRecord(config.dataDir).current !== undefined)
    return { why: 'moving' };
  return undefined;
}

async function updateSettings(
  { config, input, configAccess }: StartContext,
  name: string,
): Promise<void> {
  const { dataDir } = config;
  const flags = input === undefined ? [] : siteFlagsOf(input, (key) => key === 'clusterName');
  updateMoveRecord(dataDir, {
    ignored: [...new Set([...readMoveRecord(dataDir).ignored, ...flags])],
  });
  await applyEdits(configAccess, [{ key: 'clusterName', value: name }]);
}
