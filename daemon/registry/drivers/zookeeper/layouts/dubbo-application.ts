// Dubbo 3 at application level. `/services/<application>/<id>` contains the address of an instance,
// and `/dubbo/metadata/<application>/<revision>` its interfaces. The complete metadata of a copy is
// there (`storage-type: remote`), because consumers would otherwise ask the provider for it, which
// other sites may not reach.

import * as z from 'zod';
import { emptyRevision, revisionKey } from '../../../codec/dubbo/metadata.ts';
import { markForNacosSync } from '../../../codec/other-tools.ts';
import { writeCurator, type CuratorInstance } from './curator.ts';
import { hash } from 'node:crypto';
import type { DubboUrl } from './native.ts';

export const dubboClass = 'org.apache.dubbo.registry.zookeeper.ZookeeperInstance';

/** The address of an application's own instance. */
export interface DubboApplication {
  readonly host: string;
  readonly ports: ReadonlySet<number>;
  /** False for an application that only consumes, or has gone offline. */
  readonly provides: boolean;
  /** Whether it is known to be of 3.0.9 or later, and so would be in the folder of its registry group if it had one. */
  readonly followsGroup: boolean;
}

const endpointsOf = z.array(z.object({ port: z.number() })).catch([]);

export function readDubboApplication(from: CuratorInstance): DubboApplication {
  const metadata = z.record(z.string(), z.unknown()).catch({}).parse(from.payload?.metadata);
  const ports = new Set(typeof from.port === 'number' ? [from.port] : []);
  try {
    const { 'dubbo.endpoints': text = '[]' } = metadata;
    for (const { port } of endpointsOf.parse(JSON.parse(z.string().parse(text)))) ports.add(port);
  } catch {
    // Without readable endpoints, only the port of the instance itself is known.
  }
  const parameters = z.string().catch('').parse(metadata['dubbo.metadata-service.url-params']);
  return {
    host: from.address ?? '',
    ports,
    provides: metadata[revisionKey] !== emptyRevision && [...ports].some((port) => port > 0),
    followsGroup: /"release":"(?!2\.|3\.0\.[0-8]\b)/.test(parameters),
  };
}

export interface ApplicationCopy {
  readonly data: string;
  readonly revision: string;
  readonly metadata: string;
}

/** Returns a copy of the provider as an instance of `app`. Equal providers share their metadata. */
export function writeDubboApplication(url: DubboUrl, app: string, id: string): ApplicationCopy {
  const { protocol, host, port, path, parameters } = url;
  const { interface: name = '', version = '', group = '' } = parameters;
  const params = Object.fromEntries(
    Object.entries(parameters).filter(
      ([key]) => !key.startsWith('syncer-') && !(key in markForNacosSync),
    ),
  );
  const key = `${group === '' ? '' : `${group}/`}${name}${version === '' ? '' : `:${version}`}:${protocol}`;
  // Without a port, because that would override the port of the instance.
  const service = {
    name,
    ...(group === '' ? {} : { group }),
    ...(version === '' ? {} : { version }),
    protocol,
    path,
    params,
  };
  const services = { [key]: service };
  const revision = `syncer-${hash('sha1', JSON.stringify([app, services]), 'hex').slice(0, 16)}`;
  return {
    revision,
    metadata: JSON.stringify({ app, revision, services }),
    data: writeCurator({
      name: app,
      id,
      address: host,
      port,
      sslPort: null,
      uriSpec: null,
      payload: {
        '@class': dubboClass,
        id,
        name: app,
        metadata: {
          'dubbo.endpoints': JSON.stringify([{ port, protocol }]),
          [revisionKey]: revision,
          'dubbo.metadata.storage-type': 'remote',
        },
      },
    }),
  };
}
