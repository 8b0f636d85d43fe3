// How the registry and an existing etcd are reached, from the configuration. Certificates are read here, because
// drivers and the client of etcd accept only PEM texts.

import type { Config } from './schema.ts';
import type { RegistryAccess } from '../registry/access.ts';
import type { EtcdAccess } from '../support/etcd/client.ts';
import { readConfigured } from '../support/renewed-certificates.ts';

/** Returns the addresses and credentials of the registry; `cluster` is our own. Throws `tls.file-unreadable`. */
export function registryAccess(registry: Config['registry'], cluster: string): RegistryAccess {
  const { addresses, pollMinMs, maxReadShare, tls, credentials } = registry;
  const projectsOf = new Map<string, string[]>();
  for (const { domain, project } of registry.tenants) {
    projectsOf.set(domain, [...(projectsOf.get(domain) ?? []), project]);
  }
  return {
    addresses: [...addresses],
    cluster,
    pollMinMs,
    ...(maxReadShare === undefined ? {} : { maxReadShare }),
    tenants: [...projectsOf].map(([domain, projects]) => ({ domain, projects })),
    tls: {
      ...pemsOf('registry.tls', tls),
      ...(tls.serverName === undefined ? {} : { serverName: tls.serverName }),
      ...(tls.verify ? {} : { insecure: true }),
    },
    ...credentialsOf(credentials),
  };
}

function credentialsOf({
  account,
  password,
  token,
}: Config['registry']['credentials']): Pick<RegistryAccess, 'credentials'> {
  if (token !== undefined) return { credentials: { token } };
  if (account === undefined || password === undefined) return {};
  return { credentials: { name: account, password } };
}

/**
 * Returns the access to the etcd of `--etcd-addr`, or `undefined` if each replica runs a member of its own. Throws
 * `tls.file-unreadable`.
 */
export function etcdAccess(cluster: Config['cluster']): EtcdAccess | undefined {
  const { etcd: endpoints, etcdTls, etcdCredentials } = cluster;
  if (endpoints.length === 0) return undefined;
  const { user, password } = etcdCredentials;
  return {
    endpoints,
    ...(user === undefined || password === undefined ? {} : { user, password }),
    tls: pemsOf('cluster.etcdTls', etcdTls),
  };
}

interface PemFiles {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

/** Returns the texts of the files that `section` of the configuration names. */
function pemsOf(section: string, { ca, cert, key }: PemFiles): PemFiles {
  return {
    ...(ca === undefined ? {} : { ca: readConfigured(`${section}.ca`, ca) }),
    ...(cert === undefined ? {} : { cert: readConfigured(`${section}.cert`, cert) }),
    ...(key === undefined ? {} : { key: readConfigured(`${section}.key`, key) }),
  };
}
