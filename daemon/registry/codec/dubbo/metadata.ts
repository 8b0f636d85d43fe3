// The metadata keys that Dubbo writes to registries.

import type { StringMap } from '../../../model/service.ts';

/** Property of a service whose providers speak Dubbo: `interface:version:group`, the name that its consumers ask for. */
export const dubboServiceKey = 'dubbo-service';

/** Property of an instance at application level. It changes with the application's interfaces. */
export const revisionKey = 'dubbo.metadata.revision';
/** The revision of an application that provides nothing. */
export const emptyRevision = '0';

/**
 * Whether Dubbo 3 registered a whole application, in addition to its interfaces. Consumers cannot call it by its name.
 */
export function isDubboApplication(properties: StringMap): boolean {
  return properties[revisionKey] !== undefined;
}

/** Property of an instance at application level: those of its `announcedPorts` that a rule has changed. */
export const dubboRewrittenPortsKey = 'syncer-dubbo-ports';

/** Returns the ports that an instance at application level tells consumers to call. */
export function announcedPorts(properties: StringMap): readonly string[] {
  if ((properties[revisionKey] ?? emptyRevision) === emptyRevision) return [];
  const { 'dubbo.endpoints': own = '', 'dubbo.metadata-service.url-params': more = '' } =
    properties;
  return [...new Set((own + more).match(/(?<="port":\s*"?)\d+/g))];
}

const noProtocols: ReadonlyMap<number, string> = new Map();

/** Returns the protocol at each port of an instance at application level. A mere consumer has that of its metadata service. */
export function dubboProtocolsOf(properties: StringMap): ReadonlyMap<number, string> {
  const { 'dubbo.endpoints': own = '', 'dubbo.metadata-service.url-params': more = '' } =
    properties;
  if (own === '' && more === '') return noProtocols;
  const protocols = new Map<number, string>();
  for (const entry of (more + own).split('}')) {
    const port = /"port":\s*"?(\d+)/.exec(entry)?.[1];
    const protocol = /"protocol":\s*"([a-z][a-z0-9]{0,31})"/.exec(entry)?.[1];
    if (port !== undefined && protocol !== undefined) protocols.set(Number(port), protocol);
  }
  return protocols;
}

/** Returns the announced ports that do not lead to a copy at `port`. */
export function stalePorts(properties: StringMap, port: number): readonly string[] {
  const noted = properties[dubboRewrittenPortsKey];
  if (noted !== undefined) return noted.split(',');
  const ports = 'dubbo.endpoints' in properties ? announcedPorts(properties) : [];
  return ports.includes(String(port)) ? [] : ports;
}

/** The interface of a provider; `undefined`: these are not the properties of one. */
export function interfaceIn({ side, interface: name }: StringMap): string | undefined {
  return side === 'provider' && name !== undefined && /^[\w$.]+$/.test(name) ? name : undefined;
}

/**
 * Property of such a service if a rule has set its app: the registry group of its consumers. Without a rule, the app is
 * the name of the providers' application, which consumers never give.
 */
export const dubboGroupKey = 'dubbo-registry-group';

/** Property of a provider: the rules at its origin that change which calls it gets, and that no copy can carry. */
export const dubboRoutesKey = 'syncer-dubbo-routes';

/** Up to 2.7.1, the settings of `<dubbo:provider>` have this prefix. */
const defaultPrefix = 'default.';

/**
 * Returns the parameters of a provider with `version` for `default.version`, and so on. Later consumers only look
 * behind the prefix if they parse a URL.
 */
export function withDubboDefaults(parameters: StringMap): StringMap {
  const added = Object.entries(parameters)
    .filter(([key]) => key.startsWith(defaultPrefix))
    .map(([key, value]) => [key.slice(defaultPrefix.length), value] as const)
    .filter(([key]) => key !== '' && !Object.hasOwn(parameters, key));
  return added.length === 0 ? parameters : { ...parameters, ...Object.fromEntries(added) };
}

/** Without one of these, consumers of 2.6 to 3.3 do not find a provider, cannot talk to it, or call the wrong one. */
const essentialKeys: ReadonlySet<string> = new Set([
  ...['interface', 'path', 'protocol', 'version', 'group', 'side', 'category', 'classifier'],
  ...['enabled', 'disabled', 'dubbo.tag', 'token', 'auth', 'ssl-enabled'],
  ...['dubbo', 'release', 'codec', 'serialization', 'prefer.serialization', 'optimizer'],
  // At application level.
  ...['dubbo.endpoints', revisionKey, 'dubbo.metadata.storage-type', 'meta-v'],
  ...['dubbo.metadata-service.url-params', 'dubbo.metadata-service.urls'],
]);

/**
 * Only the provider itself and consoles read these. `methods` is one of them, and may be longer than all the others:
 * consumers take the methods from their own interface.
 */
const unreadKeys: ReadonlySet<string> = new Set([
  ...['methods', 'revision', 'pid', 'anyhost', 'dynamic', 'register', 'register-mode', 'delay'],
  ...['bean.name', 'bind.ip', 'bind.port', 'owner', 'organization', 'logger', 'accesslog'],
  ...['threads', 'threadpool', 'threadname', 'corethreads', 'iothreads', 'queues', 'alive'],
  ...['accepts', 'executes', 'dispatcher', 'service.filter', 'executor-management-mode'],
  ...['background', 'file-cache', 'file.cache', 'metadata-type', 'service-name-mapping'],
  ...['qos.enable', 'qos.port', 'qos.accept.foreign.ip'],
]);

/** `false` is what consumers assume for these. */
const offByDefault: ReadonlySet<string> = new Set(['deprecated', 'generic']);

/**
 * Returns what a key among these properties means for the calls of Dubbo consumers. A registry with a size limit never
 * drops an `essential` key, and drops `unread` ones first. `undefined` for all other keys, and if the properties are not
 * Dubbo's.
 */
export function dubboRoleOf(
  key: string,
  properties: StringMap,
): 'essential' | 'unread' | undefined {
  if (interfaceIn(properties) === undefined && !isDubboApplication(properties)) return undefined;
  const plain = key.startsWith(defaultPrefix) ? key.slice(defaultPrefix.length) : key;
  if (plain !== key && Object.hasOwn(properties, plain)) return 'unread';
  if (essentialKeys.has(plain)) return 'essential';
  const isOff = offByDefault.has(plain) && properties[key] === 'false';
  return isOff || unreadKeys.has(plain) ? 'unread' : undefined;
}
