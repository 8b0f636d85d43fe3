// What the Go syncer that we replaced had exported. While an instance stays as it was then, it keeps its id, so that
// other Go syncers keep their copies.

import { SyncInstance, SyncService } from '../../../proto/gen/syncer/go/v1/sync.ts';
import { encodeInstance } from '../../model/record-codec.ts';
import { instanceRecordKey, type ExportRecord } from '../../model/records.ts';
import { serviceKeyText, type Service } from '../../model/service.ts';
import { hash52 } from '../../support/hash.ts';
import { nativesIn } from './decode.ts';

/** The bytes of each `SyncService` and `SyncInstance`. */
export interface StoredExport {
  readonly services: ReadonlyMap<string, Uint8Array>;
  readonly instances: ReadonlyMap<string, Uint8Array>;
}

/** Returns the id under which exactly this content was exported, if it was. */
export type InheritedIds = (record: ExportRecord, service: Service) => string | undefined;

/** Throws if the entries cannot be read. */
export function inheritedIds(stored: StoredExport): InheritedIds {
  const natives = nativesIn({
    services: [...stored.services.values()].map((bytes) => SyncService.decode(bytes)),
    instances: [...stored.instances.values()].map((bytes) => SyncInstance.decode(bytes)),
  });
  const contentOf = (key: string, hash: number, service: Service): string =>
    `${key} ${hash} ${serviceKeyText(service)}`;
  const ids = new Map(
    natives.map(({ id, service, instance }) => {
      const hash = hash52(encodeInstance(instance));
      return [contentOf(instanceRecordKey(instance), hash, service), id];
    }),
  );
  return ({ key, hash }, service) => ids.get(contentOf(key, hash, service));
}
