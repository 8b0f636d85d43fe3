// Generates the export of a site that a benchmark plays.

import { encodeInstance, encodeService } from '../../daemon/model/record-codec.ts';
import { instanceRecordKey, serviceRecordKey } from '../../daemon/model/records.ts';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { MemoryExport } from '../replication/models/memory-export.ts';
import type { PeerOrder } from './generated-peer.ts';

/** Sites with different values of `index` have different services. */
export function generateExport(
  cluster: string,
  index: number,
  { services, instancesPerService, noteLength }: Omit<PeerOrder, 'cluster'>,
): MemoryExport {
  const source = new MemoryExport(cluster);
  for (let number = index * services; number < (index + 1) * services; number++) {
    const service = makeService(number);
    source.put('service', serviceRecordKey(service), encodeService(service));
    for (let at = 0; at < instancesPerService; at++) {
      const instance = makeInstance(
        service.serviceId,
        number * instancesPerService + at,
        noteLength,
      );
      source.put('instance', instanceRecordKey(instance), encodeInstance(instance));
    }
  }
  return source;
}

function makeService(number: number): Service {
  return {
    serviceId: String(number).padStart(32, '0'),
    domain: 'default',
    project: 'default',
    environment: ['development', 'testing', 'acceptance', 'production'][number % 4] ?? '',
    app: `bench-${number % 7}`,
    name: `generated-${String(number).padStart(5, '0')}`,
    version: '1.0.0',
    alias: '',
    description: '',
    level: 'BACK',
    status: 'UP',
    registerBy: 'SDK',
    framework: { name: 'java-chassis', version: '2.8.30' },
    properties: { team: `t${number % 11}` },
    tags: {},
    schemas: [],
    paths: [],
  };
}

/** About 200 bytes of properties by default. */
export function makeInstance(serviceId: string, number: number, noteLength = 150): Instance {
  const host = `10.${(number >> 16) & 255}.${(number >> 8) & 255}.${number & 255}`;
  return {
    serviceId,
    instanceId: String(number).padStart(32, '0'),
    endpoints: [`rest://${host}:8080?sslEnabled=false`, `highway://${host}:7070`],
    hostName: `host-${number}`,
    status: 'UP',
    properties: { region: 'south-7', rack: String(number % 97), note: 'n'.repeat(noteLength) },
    healthCheck: { mode: 'push', port: 0, interval: 30, times: 3, url: '' },
    dataCenterInfo: undefined,
    version: '1.0.0',
  };
}
