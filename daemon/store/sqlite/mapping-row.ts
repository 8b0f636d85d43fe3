// A mapping as an array, for the worker thread and the file. As an object, it would carry its field names to the
// worker, which costs the main thread four times as much.

import type { Mapping } from '../ports.ts';

/** In the order of the table's columns (`rows.ts`). */
export type MappingRow = readonly [
  cluster: string,
  originServiceId: string,
  originInstanceId: string,
  domain: string,
  project: string,
  serviceId: string,
  instanceId: string,
  hash: number,
  leaseSeconds: number,
];

export function rowOfMapping(mapping: Mapping): MappingRow {
  return [
    mapping.cluster,
    mapping.originServiceId,
    mapping.originInstanceId,
    mapping.domain,
    mapping.project,
    mapping.serviceId,
    mapping.instanceId,
    mapping.hash,
    mapping.leaseSeconds,
  ];
}

export function mappingOfRow(row: MappingRow): Mapping {
  const [site, originServiceId, originInstanceId, domain, project, serviceId, instanceId] = row;
  return {
    cluster: site,
    domain,
    project,
    originServiceId,
    originInstanceId,
    serviceId,
    instanceId,
    hash: row[7],
    leaseSeconds: row[8],
  };
}
