// Options for the etcd in which a ServiceCenter stores its data. With it, changes are noticed
// sooner, but nothing depends on it: if it is unavailable, the driver logs that and continues
// without it.

import { errorMessage } from '../../../../proto/error-message.ts';
import { withScheme } from '../../../../proto/text/typed-text.ts';
import type { EtcdAccess } from '../../../support/etcd/client.ts';
import { readRenewable } from '../../../support/renewed-certificates.ts';
import type { DriverOption } from '../../plugin/definition.ts';
import { InvalidSettingError } from '../../invalid-setting.ts';

export const etcdOptions = {
  etcd: {
    type: 'list',
    about: {
      en: 'Addresses of the etcd that the ServiceCenter keeps its data in; changes are seen there at once',
      'zh-CN': 'ServiceCenter 存放数据的 etcd 地址；由此可立即发现变更',
    },
  },
  etcdUser: {
    type: 'text',
    about: {
      en: 'Permission to read below /cse-sr/inst/files/ and /cse-sr/ms/files/ is enough',
      'zh-CN': '只需 /cse-sr/inst/files/ 和 /cse-sr/ms/files/ 下的读权限',
    },
  },
  etcdPassword: {
    type: 'text',
    secret: true,
    about: {
      en: 'Only needed if that etcd requires a login',
      'zh-CN': '仅当该 etcd 要求登录时需要',
    },
  },
  etcdCa: {
    type: 'text',
    file: true,
    about: {
      en: 'PEM file of the authorities that the certificate of that etcd is checked against',
      'zh-CN': '用于校验该 etcd 证书的 CA 文件（PEM）',
    },
  },
  etcdCert: {
    type: 'text',
    file: true,
    about: {
      en: 'PEM file, needed if that etcd demands mutual TLS',
      'zh-CN': 'PEM 文件；该 etcd 要求双向 TLS 时需要',
    },
  },
  etcdKey: {
    type: 'text',
    file: true,
    about: { en: 'PEM file that belongs to that certificate', 'zh-CN': '与该证书配对的 PEM 文件' },
  },
} as const satisfies Readonly<Record<string, DriverOption>>;

export type EtcdSettings = Partial<
  Readonly<Record<Exclude<keyof typeof etcdOptions, 'etcd'>, string>>
> & { readonly etcd?: readonly string[] };

/**
 * Returns how to connect to the etcd, or `undefined` if none is configured. Throws an error with
 * the key, the value and how to correct it.
 */
export function resolveEtcdAccess(settings: EtcdSettings): EtcdAccess | undefined {
  const { etcd = [], etcdUser: user, etcdPassword: password } = settings;
  const endpoints = etcd.flatMap((text) => text.split(',')).map((text) => text.trim());
  if (endpoints.length === 0) return undefined;
  if ((user === undefined) !== (password === undefined)) {
    const [missing, of] =
      user === undefined ? ['etcdUser', 'etcdPassword'] : ['etcdPassword', 'etcdUser'];
    throw new InvalidSettingError(missing, 'missing; a user has a name and a password', {
      is: 'partner',
      of,
    });
  }
  if ((settings.etcdCert === undefined) !== (settings.etcdKey === undefined)) {
    const [missing, of] =
      settings.etcdCert === undefined ? ['etcdCert', 'etcdKey'] : ['etcdKey', 'etcdCert'];
    throw new InvalidSettingError(missing, 'missing; a certificate and its key go together', {
      is: 'partner',
      of,
    });
  }
  return {
    endpoints: endpoints.map(endpointOf),
    ...(user === undefined || password === undefined ? {} : { user, password }),
    tls: {
      ca: pemOf('etcdCa', settings.etcdCa),
      cert: pemOf('etcdCert', settings.etcdCert),
      key: pemOf('etcdKey', settings.etcdKey),
    },
  };
}

function endpointOf(text: string): string {
  const address = withScheme(text);
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol) || !/^\/?$/.test(url.pathname)) {
    throw new InvalidSettingError('etcd', `'${text}' is no address; write it as http://host:2379`, {
      is: 'etcd-address',
    });
  }
  return url.port === '' ? `${url.protocol}//${url.hostname}:2379` : url.origin;
}

function pemOf(name: string, file: string | undefined): string | undefined {
  if (file === undefined) return undefined;
  try {
    return readRenewable(file);
  } catch (error) {
    const reason = errorMessage(error);
    throw new InvalidSettingError(name, `${file} cannot be read: ${reason}`, {
      is: 'readable',
      file,
      reason,
    });
  }
}
