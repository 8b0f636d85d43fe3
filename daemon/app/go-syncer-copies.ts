// Decides which instances the mapping of a replaced Go syncer proves to be its copies, and for how long it is believed.

import { errorMessage } from '../../proto/error-message.ts';
import { withoutHash } from '../mesh/go-syncer/offered-ids.ts';
import { isCanary } from '../model/canary.ts';
import type { Instance, ServiceKey } from '../model/service.ts';
import { isAlias, readInstanceStamp, type InstanceStamp } from '../model/stamp.ts';
import { adoptCopies } from '../registry/adoption.ts';
import type { DriverEnvironment, RegistryDriver } from '../registry/driver.ts';
import { parseServiceId } from '../registry/drivers/eureka/service-id.ts';
import { readJson, writeJson } from '../store/data-dir/json.ts';
import type { GoSyncerData, GoSyncerMapping } from '../store/go-syncer/data.ts';
import { overrideKeys } from '../store/overrides.ts';
import type { StateStore } from '../store/ports.ts';
import { copyIdOf } from '../sync/rules/copy.ts';

/** In the state of the store: `writtenAtMs` of the Go syncer's data at our last start. */
const writtenKey = 'go-syncer-written';

/**
 * At a Eureka, a copy has an id that an application may use as well, so the mapping only counts while the copies can
 * still be alive. Eureka drops them after three minutes without a renewal, and looks once a minute.
 */
const eurekaProofMs = 5 * 60_000;

type GoCopiesOptions = Pick<DriverEnvironment, 'clock' | 'logger'> & { readonly dataDir: string };

/** Returns a driver that adopts the Go syncer's copies, or `driver` itself if there is nothing to adopt. */
export function adoptGoSyncerCopies(
  driver: RegistryDriver,
  data: Pick<GoSyncerData, 'mappings' | 'writtenAtMs'> | undefined,
  { dataDir, clock, logger }: GoCopiesOptions,
): RegistryDriver {
  if (data === undefined || data.mappings.length === 0) return driver;
  const { mappings, writtenAtMs } = data;
  const isEureka = driver.kind === 'eureka';
  if (!isEureka && driver.kind !== 'servicecenter') return driver;
  if (readJson(dataDir, 'go-syncer-adopted.json')?.writtenAtMs === writtenAtMs) return driver;
  if (isEureka && clock.nowMs() - writtenAtMs > eurekaProofMs) {
    logger.warn(
      { copies: mappings.length },
      'the Go syncer stopped more than 5 minutes ago, so its mapping proves nothing at a Eureka: ' +
        'if any of its copies are left, delete them there, or they count as native instances',
    );
    return driver;
  }
  const byId = Map.groupBy(mappings, ({ instanceId }) => instanceId);
  const originIn = isEureka ? originAtEureka : originAtServiceCenter;
  return adoptCopies(driver, {
    clock,
    logger,
    originOf: (instance, key) =>
      byId
        .get(instance.instanceId)
        ?.map((mapping) => originIn(mapping, instance, key))
        .find((origin) => origin !== undefined) ?? originInStamp(instance),
    finished(copies) {
      logger.info({ copies }, 'the copies of the Go syncer are adopted');
      try {
        writeJson(dataDir, 'go-syncer-adopted.json', { writtenAtMs });
      } catch (thrown) {
        logger.warn({ error: errorMessage(thrown) }, 'the end of the adoption was not stored');
      }
    },
  });
}

/** Going back begins with a withdrawal. It ends once the Go syncer has run, or it would remove the adopted copies. */
export async function endWithdrawalAfterGoSyncer(
  store: StateStore,
  data: Pick<GoSyncerData, 'writtenAtMs'> | undefined,
): Promise<void> {
  if (data === undefined) return;
  const written = String(data.writtenAtMs);
  if ((await store.loadState()).get(writtenKey) === written) return;
  store.deleteState(overrideKeys.withdrawn);
  store.putState(writtenKey, written);
}

/**
 * A Go syncer stores its mapping after a whole round, so one that was killed may have registered more. What came from a
 * syncer of ours has our stamp, but not the id that we would have given it.
 */
function originInStamp(instance: Instance): InstanceStamp | undefined {
  const stamp = readInstanceStamp(instance.properties);
  if (stamp === undefined || isCanary(instance) || isAlias(instance)) return undefined;
  return instance.instanceId.endsWith(copyIdOf(instance, stamp))
    ? undefined
    : { ...stamp, epoch: 0 };
}

function originAtServiceCenter(
  mapping: GoSyncerMapping,
  { serviceId }: Instance,
  { app, name }: ServiceKey,
): InstanceStamp | undefined {
  if (mapping.serviceId !== serviceId) return undefined;
  const isFromEureka = app === 'eureka' && name === mapping.originServiceId;
  return stampOf(mapping, isFromEureka ? name.toUpperCase() : mapping.originServiceId);
}

/** The Go syncer's id of a service is the name of the application, which is also the first part of ours. */
function originAtEureka(
  mapping: GoSyncerMapping,
  { serviceId }: Instance,
): InstanceStamp | undefined {
  if (parseServiceId(serviceId)?.app !== mapping.serviceId.toUpperCase()) return undefined;
  const isFromEureka = mapping.originServiceId === mapping.serviceId;
  return stampOf(mapping, isFromEureka ? serviceId : mapping.originServiceId);
}

function stampOf(mapping: GoSyncerMapping, originService: string): InstanceStamp {
  const { cluster: originCluster, originInstanceId: id } = mapping;
  const originInstance = withoutHash(id);
  return { originCluster, originService, originInstance, epoch: 0 };
}
