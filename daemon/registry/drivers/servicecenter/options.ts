// The options of the ServiceCenter driver.

import {
  auditMs,
  ownersWaitMs,
  requestTimeoutMs,
  writeConnections,
} from '../../default-options.ts';
import type { EtcdAccess } from '../../../support/etcd/client.ts';
import { resolveEtcdAccess, etcdOptions } from './etcd-options.ts';
import { serverAt, urlOf } from '../../http/addresses.ts';
import { readSettings, type KindDescription, type SettingsOf } from '../../settings.ts';
import { InvalidSettingError } from '../../invalid-setting.ts';

export const servicecenter = {
  kind: 'servicecenter',
  title: { en: 'ServiceCenter' },
  address: { usual: 'http://127.0.0.1:30100', path: true, apiPath: '/v4(/[^/]+(/registry.*)?)?' },
  // An RBAC account, or a token that somebody else renews. A token file is read again every minute,
  // and when the server refuses the token.
  login: ['account', 'token', 'token-file'],
  options: { requestTimeoutMs, writeConnections, auditMs, ownersWaitMs, ...etcdOptions },
} as const satisfies KindDescription;

export type ServiceCenterSettings = SettingsOf<typeof servicecenter> & {
  readonly tenants: NonNullable<SettingsOf<typeof servicecenter>['tenants']>;
  readonly etcdAccess: EtcdAccess | undefined;
};
export type Credentials = NonNullable<ServiceCenterSettings['credentials']>;

/** A domain and one of its projects. Each request to a ServiceCenter refers to one tenant. */
export interface Tenant {
  readonly domain: string;
  readonly project: string;
}

/** Returns the settings. Throws an error with the key, the value and how to correct it. */
export function serviceCenterSettings(options: unknown): ServiceCenterSettings {
  const settings = readSettings(servicecenter, options);
  return {
    ...settings,
    etcdAccess: resolveEtcdAccess(settings),
    addresses: settings.addresses.map(baseUrlOf),
    tenants: checkedTenants(settings.tenants ?? [{ domain: 'default', projects: ['default'] }]),
  };
}

/** Returns each (domain, project) of the settings once. */
export function tenantsOf(settings: Pick<ServiceCenterSettings, 'tenants'>): readonly Tenant[] {
  const tenants = new Map<string, Tenant>();
  for (const { domain, projects } of settings.tenants) {
    for (const project of projects) {
      tenants.set(JSON.stringify([domain, project]), { domain, project });
    }
  }
  return [...tenants.values()];
}

function baseUrlOf(address: string): string {
  const url = urlOf(address, 'http://host:30100');
  const { shown } = serverAt(url);
  if (url.username === '') return shown;
  throw new InvalidSettingError(
    'addresses',
    `'${shown}' has a user; give it as registry.credentials.account and .password`,
    { is: 'base-url' },
  );
}

function checkedTenants(tenants: ServiceCenterSettings['tenants']): typeof tenants {
  for (const { domain, projects } of tenants) {
    if (domain === '')
      throw new InvalidSettingError('tenants', `a domain is empty; the usual one is 'default'`, {
        is: 'tenant',
      });
    if (projects.length === 0 || projects.includes('')) {
      throw new InvalidSettingError(
        'tenants',
        `domain '${domain}' has no project, or an empty one; the usual is 'default'`,
        { is: 'tenant' },
      );
    }
  }
  if (tenants.length === 0)
    throw new InvalidSettingError('tenants', '[] names none; leave the key out instead', {
      is: 'tenant',
    });
  return tenants;
}
