// Dubbo's providers at interface level: `/dubbo/<interface>/providers/<URL>`. The name of the node
// contains everything. The parameters of the URL become properties, with the names that Dubbo
// itself uses in the metadata of other registries. So a provider is the same after passing through
// another kind of registry.

import type { Instance, StringMap } from '../../../../model/service.ts';
import { stampKeys, withoutStamp } from '../../../../model/stamp.ts';
import { bracketed } from '../../../../support/address.ts';
import { endpointPartsOf } from '../../../codec/endpoints.ts';
import { dubboServiceKey, interfaceIn } from '../../../codec/dubbo/metadata.ts';
import { markForNacosSync } from '../../../codec/other-tools.ts';
import { uncopiedProperty } from '../../../codec/uncopied-fields.ts';
import { nodeName } from '../records.ts';
import { defaultKey, versionFrom } from '../../../codec/service-ids.ts';
import { nativeFrom, type Native, type DubboUrl } from './native.ts';

/** The parameter with the id of a copy. */
const copyKey = 'syncer-copy';
/** Returns `undefined` if the name is not the URL of a provider. */
export function parseUrl(name: string): DubboUrl | undefined {
  const url = parseAnyUrl(name);
  return url !== undefined && url.port >= 1 && url.port <= 65_535 ? url : undefined;
}

/** Also parses the URLs of rules, whose port is 0 if they have none. */
export function parseAnyUrl(name: string): DubboUrl | undefined {
  try {
    return parseUrlText(decodeURIComponent(name.replaceAll('+', ' ')));
  } catch {
    return undefined;
  }
}

/** Parses a URL that is not encoded as the name of a node. */
export function parseUrlText(url: string): DubboUrl | undefined {
  // Dubbo writes IPv6 addresses without brackets.
  const match =
    /^([a-z][a-z0-9+.-]*):\/\/(?:([^@/?:]*)[^@/?]*@)?([^/?]+?)(?::(\d{1,5}))?\/([^?]*)(?:\?(.*))?$/is.exec(
      url,
    );
  if (match === null) return undefined;
  const [, protocol = '', user, host = '', port = '0', path = '', query = ''] = match;
  const parameters = Object.fromEntries(
    query.split('&').flatMap((pair) => {
      const at = pair.indexOf('=');
      return at > 0 ? [[pair.slice(0, at), pair.slice(at + 1)] as const] : [];
    }),
  );
  // Up to 2.7.1, the settings of `<dubbo:provider>` have this prefix. The others keep it, because without it they would
  // take precedence over those of `<dubbo:consumer>`.
  const implied = ['version', 'group'].filter(
    (key) => parameters[key] === undefined && parameters[`default.${key}`] !== undefined,
  );
  for (const key of implied) parameters[key] = parameters[`default.${key}`] ?? '';
  return {
    ...(implied.length > 0 && { implied }),
    protocol,
    user,
    host: host.replace(/^\[|\]$/g, ''),
    port: Number(port),
    path,
    parameters,
  };
}

/** Returns `interface:version:group`, which is what consumers ask for. */
export function serviceKeyOf({ path, parameters }: DubboUrl): string {
  const { interface: name = path, version = '', group = '' } = parameters;
  return `${name}:${version}:${group}`;
}

/** Whether consumers call a provider with these parameters. */
export function isEnabled({ enabled, disabled }: StringMap): boolean {
  return enabled?.toLowerCase() !== 'false' && disabled?.toLowerCase() !== 'true';
}

/** Dubbo encodes the name, which contains `$` if the interface is inside a class. */
export function providersFolder(root: string, interfaceName: string): string {
  return `${root}/${encodeURIComponent(interfaceName)}/providers`;
}

/** Returns the id of a copy, encoded by `nodeName`, or `undefined` for a native. */
export function copyIn(url: DubboUrl | undefined): string | undefined {
  return url?.parameters[copyKey];
}

/** Returns `undefined` if the URL has another category than `providers`. */
export function readProvider(url: DubboUrl, interfaceName: string): Native | undefined {
  const { protocol, host, port, path, parameters } = url;
  const { enabled: _enabled, disabled: _disabled, ...rest } = parameters;
  const { application, version = '', group = '', category = 'providers' } = parameters;
  if (category !== 'providers') return undefined;
  const where = bracketed(host);
  const known = versionFrom(version);
  // For Dubbo, each group and each version is a service of its own, and a Nacos keeps them apart.
  const parts = [interfaceName, group, known === version ? '' : version];
  return nativeFrom({
    url,
    key: {
      ...defaultKey,
      app: application ?? defaultKey.app,
      name: parts.filter(Boolean).join('-'),
      version: known,
    },
    sinceMs: Number(parameters.timestamp) || 0,
    service: {
      properties: { [dubboServiceKey]: `${interfaceName}:${version}:${group}` },
    },
    instance: {
      // This id is the same after a restart of the provider.
      instanceId: [`${where}:${port}`, protocol, group, version].join(':').replace(/:+$/, ''),
      endpoints: [`${protocol}://${where}:${port}`],
      hostName: host,
      status: isEnabled(parameters) ? 'UP' : 'OUTOFSERVICE',
      properties: {
        ...rest,
        ...uncopiedProperty({ username: url.user !== undefined }),
        interface: interfaceName,
        side: 'provider',
        category,
        protocol,
        path,
      },
      healthCheck: undefined,
      dataCenterInfo: undefined,
    },
  });
}

/**
 * Returns the URL of a copy, or `undefined` if it is not a Dubbo provider. `nowMs` is the present
 * time. A start time after it, from the clock of another site, is omitted, because consumers of 2.7
 * would hardly call such a provider.
 */
export function buildUrl(copy: Instance, nowMs: number): DubboUrl | undefined {
  const interfaceName = interfaceIn(copy.properties);
  if (interfaceName === undefined) return undefined;
  const properties = withoutStamp(copy.properties);
  const { path, timestamp = '', protocol: _protocol, category: _all, ...rest } = properties;
  const endpoint = endpointPartsOf(copy.endpoints[0] ?? '');
  if (endpoint === undefined) return undefined;
  const { scheme: protocol, host, port } = endpoint;
  const own = Object.entries(rest).filter(
    // Properties that cannot be in a URL are not from a provider.
    ([key, value]) => /^[^&=?#\s]+$/.test(key) && /^[^&?#]*$/.test(value),
  );
  return {
    protocol,
    host,
    port,
    path: path ?? interfaceName,
    parameters: {
      ...Object.fromEntries(own),
      ...(Number(timestamp) > 0 && Number(timestamp) <= nowMs ? { timestamp } : {}),
      ...(copy.status === 'UP' ? {} : { enabled: 'false' }),
      // At application level, this one takes precedence.
      ...(copy.status !== 'UP' && 'disabled' in rest ? { disabled: 'true' } : {}),
      ...markForNacosSync,
      [stampKeys.originCluster]: copy.properties[stampKeys.originCluster] ?? '',
      [copyKey]: nodeName(copy.instanceId),
    },
  };
}

/** Returns the URL as the name of a node. */
export function urlText({ protocol, host, port, path, parameters }: DubboUrl): string {
  const where = bracketed(host);
  const query = Object.keys(parameters)
    .sort()
    .map((key) => `${key}=${parameters[key] ?? ''}`);
  return encodeURIComponent(`${protocol}://${where}:${port}/${path}?${query.join('&')}`);
}
