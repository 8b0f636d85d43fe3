// What the new site of a move tells about names: how its callers find each service, and where a name has changed.

import { MoveServiceFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { CopiedService } from '../../model/move.ts';
import type { Service } from '../../model/service.ts';
import { dubboGroupKey, dubboServiceKey } from '../../registry/codec/dubbo/metadata.ts';
import { defaultKey } from '../../registry/codec/service-ids.ts';
import type { SyncStatus } from '../../sync/types.ts';
import { originDigest } from './content.ts';
import type { FactSources } from './fact-sources.ts';

/** `old` is the old site. `peer` is the site that asks, unless it is ours. */
export function resolveNames(
  engine: FactSources['engine'],
  { cluster, registry }: SyncStatus,
  old: string,
  copied: readonly CopiedService[],
  peer: string | undefined,
): readonly MoveServiceFacts[] {
  // By default, an application at these kinds finds only what is in its own group or app.
  const hasGroups = ['nacos', 'servicecenter'].includes(registry.kind);
  const groups = new Set(hasGroups ? copied.map(({ here }) => groupOf(here)) : []);
  return [cluster, old].flatMap((site) =>
    [...engine.siteServices(site)].flatMap((service) => {
      const {
        serviceId,
        here,

        alternatives = [],
        hasOtherApp = false,
      } = service;
      if (peer !== undefined && service.isVisibleTo?.(peer) !== true) return [];
      return MoveServiceFacts.create({
        origins: [originDigest(site, serviceId)],
        name: service.consumerName?.() ?? '',
        alternatives: [...alternatives],
        ownGroup: hasOtherApp && groups.size > 0 && !groups.has(here.app) ? here.app : '',
      });
    }),
  );
}

function groupOf({ app, properties }: Service): string {
  return dubboServiceKey in properties ? (properties[dubboGroupKey] ?? defaultKey.app) : app;
}
