// The second or third machine of a site: it joins with an invitation, reports whether it could take over, receives the
// last state of the single syncer, and leaves again if the switch is cancelled.

import { rmSync } from 'node:fs';
import { SyncerError } from '../../../proto/errors.ts';
import type { JoinPoolResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import { applyEdits } from '../../config/live/edit.ts';
import { isOfRules, serveKey } from '../../config/rule-values.ts';
import { adoptSite } from '../../config/site-name.ts';
import { snapshotName } from '../../mesh/loopback-only.ts';
import { findMarkers } from '../../mesh/trust/closed-marker.ts';
import { outsidePlaces } from '../../store/data-dir/outside.ts';
import { leavePool } from '../../mesh/trust/pool-file.ts';
import type { StandbyService } from '../../mesh/trust/site-service.ts';
import { markDismissed } from '../../store/data-dir/dismissed.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import type { HeldRemoval } from '../../store/ports.ts';
import { tcpProbe } from '../../support/tcp-probe.ts';
import { memberSinceKey } from '../../sync/history/decision-log.ts';
import { findEtcd } from '../etcd-member/binary.ts';
import { isSingleSyncer } from '../replica-peers.ts';
import { answerMs, importedSites, restartSoon, type GuideParts } from './parts.ts';
import { whileListening } from './probe.ts';
import {
  adoptSettings,
  identityEdits,
  ruleEdits,
  siteFilesFolder,
  siteKeyRemovals,
} from './site-settings.ts';

/** Joins `site` as a replica, with the site's settings, and restarts. After a failure, the same code can be tried again. */
export async function joinSite(
  parts: GuideParts,
  code: string,
  { site, needsEtcd }: { readonly site: string; readonly needsEtcd: boolean },
): Promise<JoinPoolResponse> {
  const { config, configAccess, gossip } = parts;
  const { dataDir } = config;
  const others = parts.directory
    .syncers()
    .filter((one) => one.name !== gossip.node && one.status !== 'left');
  // Otherwise a code that was pasted at the wrong machine would turn a working site into another one.
  if (others.length > 0) {
    const members = others.map(({ name }) => name).join(', ');
    throw new SyncerError('replicas.not-new', { site, members });
  }
  const identity = identityEdits(site, configAccess.view().values);
  // The join replaces a pool that this machine has had alone.
  const how = { changesMembership: true };
  const [problem] = configAccess.validate(identity, how).problems;
  // What the site's settings may still put right is judged with them.
  if (problem !== undefined && problem.code !== 'etcd.missing') {
    throw new SyncerError(problem.code, problem.parameters);
  }
  if (needsEtcd) {
    await findEtcd(config.cluster.etcdBinary);
    await whileListening(config, () => Promise.resolve());
  }

  return parts.poolAdmin.join(
    { code },
    {
      site,
      async adopt({ settings, withheld, registryIdentity }, inviterHost) {
        const { values } = configAccess.view();
        // A replica can change rules only through etcd. It gets them there, or before the switch.
        const edits = adoptSettings({ settings, withheld, inviterHost, dataDir }, values).filter(
          ({ key }) => config.mode === 'single' || !isOfRules(key),
        );
        await applyEdits(configAccess, [...identity, ...edits], how);
        if (config.clusterName !== site)
          parts.coordinator.store.putState(memberSinceKey, String(parts.clock.nowMs()));
        const addresses = edits.find(({ key }) => key === 'registry.addresses')?.value;
        if (Array.isArray(addresses)) adoptSite(dataDir, site, addresses, registryIdentity);
        rmSync(dataPath(dataDir, 'etcd'), { recursive: true, force: true });
      },
    },
  );
}

/** Answers the single syncer that this replica waits for. */
export function standbyService(parts: GuideParts): StandbyService {
  const { config, configAccess, engine, logger } = parts;
  const waitingFor = () => {
    const single = parts.syncers().find((one) => one.status === 'alive' && isSingleSyncer(one));
    const view = parts.cluster?.view();
    if (single === undefined || view === undefined) {
      throw new SyncerError('replicas.not-waiting', { node: parts.gossip.node });
    }
    return { single, view };
  };

  return {
    async reportReadiness({ etcdPort }) {
      const { single, view } = waitingFor();
      const { condition } = engine.status();
      const probed = etcdPort > 0 && (await tcpProbe({ host: single.address, port: etcdPort }));
      const isDown = condition.state === 'unknown' && condition.reason !== 'starting';
      return {
        etcd: view.etcd.state,
        etcdDetail: view.etcd.detail,
        reachesEtcdPort: probed === 'open',
        registryError: isDown ? condition.detail || condition.reason : '',
        hasReadRegistry: engine.viewed,
        follows: parts.replication
          .streams()
          .some(
            ({ direction, cluster, state }) =>
              direction === 'import' && cluster === config.clusterName && state === 'connected',
          ),
        sites: importedSites(parts),
      };
    },

    async handOver({ rules, heldJson }, isTrusted) {
      waitingFor();
      // This machine's file decides which of its loopback ports are served.
      const taken = rules.filter(({ key }) => isTrusted || key !== serveKey);
      await applyEdits(configAccess, ruleEdits(taken, configAccess.view().values));
      await parts.coordinator.inherit?.(JSON.parse(heldJson) as HeldRemoval[]);
      return {};
    },

    async dismiss({ forGood }) {
      if (forGood === true) {
        logger.warn({}, 'this machine was taken out of its site: stopping for good');
        const record = { why: 'replica', by: config.clusterName, atMs: parts.clock.nowMs() };
        markDismissed(config.dataDir, record);
        await leaveSite(parts).finally(() => parts.clock.after(answerMs, parts.stop));
        return {};
      }
      const { single } = waitingFor();
      logger.warn({ by: single.name }, `${single.name} has cancelled the switch: leaving the site`);
      await leaveSite(parts);
      restartSoon(parts);
      return {};
    },
  };
}

/** Deletes this machine's key, and the credentials of its site. */
export async function leaveSite(parts: GuideParts): Promise<void> {
  const { config, configAccess } = parts;
  // It keeps the kind and address of the registry: with the defaults, it would read another one.
  const removals = siteKeyRemovals(configAccess.view().values).filter(
    ({ key }) => !isOfRules(key) && key !== 'registry.kind' && key !== 'registry.addresses',
  );
  await applyEdits(configAccess, [
    ...identityEdits(config.clusterName, configAccess.view().values),
    ...removals,
  ]);
  parts.closedPool?.end();
  leavePool(config.dataDir);
  const { file } = configAccess.view();
  // The markers would say that the membership was lost. `pool.closed` keeps the machine closed without them.
  const places = outsidePlaces(config.dataDir, file);
  const markers = config.pool.closed ? findMarkers(places) : [];
  const inside = [
    dataPath(config.dataDir, siteFilesFolder),
    dataPath(config.dataDir, snapshotName),
  ];
  for (const one of [`${file}.previous`, `${file}.authors`, ...inside, ...markers]) {
    rmSync(one, { recursive: true, force: true });
  }
}
