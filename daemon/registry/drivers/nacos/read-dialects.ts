// The read calls of Nacos 3.x and 2.x, each with a decoder for its answer (docs/protocols/nacos.md). The writes
// are in write-dialects.ts.

import type { Consumer } from '../../driver.ts';
import { listIn, numberAt, objectOf, stringAt, stringsIn } from '../../http/json.ts';
import type { Call } from './client.ts';
import {
  clientName,
  decodeCounts,
  decodeData,
  decodeInstances,
  decodeNamespaces,
  decodeSettings,
  type NacosInstance,
  type Namespace,
  type Page,
  type ServiceCount,
  type ServiceLocation,
  type ServiceSettings,
} from './wire.ts';

/**
 * A request and the decoder of its response. `decode` throws an `AnswerError` if the response is invalid.
 */
export interface ApiRequest<T> {
  readonly call: Call;
  decode(body: unknown): T;
}

/** Which page of the services in a namespace to read. */
export interface PageQuery {
  readonly project: string;
  readonly namespace: string;
  /** Starts at 1. */
  readonly number: number;
  readonly size: number;
  /** Patterns for the name and the group. If they are empty, all services match. */
  readonly name: string;
  readonly group: string;
  /** Includes the addresses of MCP servers, which are never exported. */
  readonly withMcp?: boolean;
}

export interface Configuration {
  readonly group: string;
  readonly dataId: string;
}

type ConfigurationPage = Pick<Page<Configuration>, 'pages' | 'items'>;

/** What a server reports about itself. */
export interface ServerState {
  /** `undefined` if the server does not report it. */
  readonly version: string | undefined;
  /** Whether there are other servers, which learn of each write a moment later. */
  readonly isClustered: boolean;
}

export interface ReadDialect {
  /** Asks for the type of an instance's service. Only versions whose `instances` lack it have this. */
  readonly isEphemeral?: (instance: NacosInstance, namespace: string) => ApiRequest<boolean>;
  instances(query: PageQuery): ApiRequest<Page<NacosInstance>>;
  counts(query: PageQuery): ApiRequest<Page<ServiceCount>>;
  subscribers(location: ServiceLocation, namespace: string): ApiRequest<readonly Consumer[]>;
  namespaces(): ApiRequest<readonly Namespace[]>;
  /** Lists the ids of all connections, and of all addresses that were registered over HTTP. */
  clients(): ApiRequest<readonly string[]>;
  /** Lists the namespaces in which a client has registered. */
  namespacesOf(clientId: string): ApiRequest<readonly string[]>;
  configurations(query: Pick<PageQuery, 'namespace' | 'number'>): ApiRequest<ConfigurationPage>;
  state(): ApiRequest<ServerState>;
  readonly readiness?: () => ApiRequest<void>;
  /** Lists the servers of the cluster, as `host:port`. */
  members(): ApiRequest<readonly string[]>;
  /**
   * Removes this metadata from the operator's overlay at the address. The weight and `enabled` stay.
   */
  clearOverlay(edited: NacosInstance, namespace: string): ApiRequest<void>;
  settings(location: ServiceLocation, namespace: string): ApiRequest<ServiceSettings>;
  /** Deletes a service. A server refuses that while it has instances. */
  deleteService(location: ServiceLocation, namespace: string): ApiRequest<void>;
  /** Lists Dubbo's mappings that may contain this application. */
  mappings(application: string, namespace: string): ApiRequest<readonly Mapping[]>;
  /** Returns the content of a mapping that was listed without it. */
  mapping(name: string, namespace: string): ApiRequest<string>;
}

/** A configuration that is named after a Dubbo interface, and lists its applications with commas. */
interface Mapping {
  readonly name: string;
  /** Empty if the list does not contain it. */
  readonly content: string;
}

const mappingGroup = 'mapping';
const mappingPage = { search: 'blur', dataId: '', pageNo: '1', pageSize: '5000' } as const;

const subscriberPage = { pageNo: '1', pageSize: '1000' } as const;

/** Nacos 3.x. */
export const readsV3: ReadDialect = {
  instances: (query) => ({
    call: read('/v3/admin/ns/service/list', { ...pageForm(query), withInstances: 'true' }),
    decode: (body) => decodeInstances(decodeData(body), query.project, query.withMcp),
  }),
  counts: (query) => ({
    call: read('/v3/admin/ns/service/list', { ...pageForm(query), withInstances: 'false' }),
    decode: (body) => decodeCounts(decodeData(body), query.project),
  }),
  subscribers: ({ group, name }, namespaceId) => ({
    call: read('/v3/admin/ns/service/subscribers', {
      ...subscriberPage,
      namespaceId,
      groupName: group,
      serviceName: name,
    }),
    decode: (body) => consumersIn(objectOf(decodeData(body), 'page').pageItems, 'appName'),
  }),
  namespaces: () => ({
    call: read('/v3/admin/core/namespace/list', {}),
    decode: (body) => decodeNamespaces(decodeData(body)),
  }),
  clients: () => ({ call: read('/v3/admin/ns/client/list', {}), decode: clientsIn }),
  namespacesOf: (clientId) => ({
    call: read('/v3/admin/ns/client/publish/list', { clientId }),
    decode: namespacesIn,
  }),
  configurations: ({ namespace: namespaceId, number }) => ({
    call: read('/v3/admin/cs/config/list', {
      ...configurationPage(number),
      namespaceId,
      groupName: '',
      configDetail: '',
    }),
    decode: (body) => configurationsIn(decodeData(body), 'groupName'),
  }),
  state: () => ({
    call: read('/v3/admin/core/state', {}),
    decode: (body) => stateIn(decodeData(body)),
  }),
  readiness: () => ({
    call: read('/v3/admin/core/state/readiness', {}),
    decode: (body) => void decodeData(body),
  }),
  members: () => ({ call: read('/v3/admin/core/cluster/node/list', {}), decode: membersIn }),
  clearOverlay: (edited, namespace) => ({
    call: remove('/v3/admin/ns/instance/metadata/batch', {
      ...editedForm(edited, namespace),
      groupName: edited.group,
    }),
    decode: (body) => void decodeData(body),
  }),
  settings: ({ group, name }, namespaceId) => ({
    call: read('/v3/admin/ns/service', { namespaceId, groupName: group, serviceName: name }),
    decode: (body) => decodeSettings(decodeData(body)),
  }),
  deleteService: ({ group, name }, namespaceId) => ({
    call: remove('/v3/admin/ns/service', { namespaceId, groupName: group, serviceName: name }),
    decode: (body) => void decodeData(body),
  }),
  mappings: (application, namespaceId) => ({
    call: read('/v3/admin/cs/config/list', {
      ...mappingPage,
      namespaceId,
      groupName: mappingGroup,
      configDetail: `*${application}*`,
    }),
    decode: (body) => mappingsIn(decodeData(body)),
  }),
  mapping: (dataId, namespaceId) => ({
    call: read('/v3/admin/cs/config', { namespaceId, groupName: mappingGroup, dataId }),
    decode: (body) => stringAt(objectOf(decodeData(body), 'configuration'), 'content'),
  }),
};

/** If asked for more services than exist, a 2.x server returns all of them in one answer. */
const everything = { pageNo: '1', pageSize: '1000000' } as const;

/** Nacos 2.2 to 2.5. */
export const readsV2: ReadDialect = {
  isEphemeral: ({ group, name }, namespaceId) => ({
    call: read('/v2/ns/service', { namespaceId, groupName: group, serviceName: name }),
    decode: (body) => objectOf(decodeData(body), 'service').ephemeral !== false,
  }),
  instances: (query) => ({
    call: read('/v1/ns/catalog/services', {
      ...pageForm(query),
      ...everything,
      withInstances: 'true',
    }),
    decode(body) {
      const total = Array.isArray(body) ? body.length : 0;
      const page = { totalCount: total, pagesAvailable: 1, pageItems: body };
      return decodeInstances(page, query.project, query.withMcp);
    },
  }),
  counts: (query) => ({
    call: read('/v1/ns/catalog/services', {
      ...pageForm(query),
      ...everything,
      withInstances: 'false',
    }),
    decode(body) {
      const { count, serviceList } = objectOf(body, 'answer');
      const page = { totalCount: count, pagesAvailable: 1, pageItems: serviceList };
      return decodeCounts(page, query.project);
    },
  }),
  subscribers: ({ group, name }, namespaceId) => ({
    call: read('/v1/ns/service/subscribers', {
      ...subscriberPage,
      namespaceId,
      serviceName: `${group}@@${name}`,
    }),
    decode: (body) => consumersIn(objectOf(body, 'answer').subscribers, 'app'),
  }),
  namespaces: () => ({
    call: read('/v1/console/namespaces', {}),
    decode: (body) => decodeNamespaces(objectOf(body, 'answer').data),
  }),
  // These versions list the namespaces in use, so each of them stands for all its clients.
  clients: () => ({ call: read('/v1/ns/service/names', {}), decode: usedNamespacesIn }),
  namespacesOf: (namespaceId) => ({
    call: read('/v1/ns/service/names', { namespaceId }),
    decode: usedNamespacesIn,
  }),
  configurations: ({ namespace, number }) => ({
    call: read('/v1/cs/configs', {
      ...configurationPage(number),
      ...mappingFormV2(namespace),
      group: '',
    }),
    decode: (body) => configurationsIn(body, 'group'),
  }),
  state: () => ({ call: read('/v1/console/server/state', {}), decode: stateIn }),
  members: () => ({ call: read('/v1/core/cluster/nodes', {}), decode: membersIn }),
  clearOverlay: (edited, namespace) => ({
    call: remove('/v1/ns/instance/metadata/batch', {
      ...editedForm(edited, namespace),
      serviceName: `${edited.group}@@${edited.name}`,
    }),
    decode: () => undefined,
  }),
  settings: ({ group, name }, namespaceId) => ({
    call: read('/v1/ns/service', { namespaceId, serviceName: `${group}@@${name}` }),
    decode: decodeSettings,
  }),
  deleteService: ({ group, name }, namespaceId) => ({
    call: remove('/v1/ns/service', { namespaceId, serviceName: `${group}@@${name}` }),
    decode: () => undefined,
  }),
  mappings: (_application, namespace) => ({
    call: read('/v1/cs/configs', { ...mappingPage, ...mappingFormV2(namespace) }),
    decode: mappingsIn,
  }),
  mapping: (dataId, namespace) => ({
    call: read('/v1/cs/configs', { ...mappingFormV2(namespace), dataId, show: 'all' }),
    decode: (body) => stringAt(objectOf(body, 'configuration'), 'content'),
  }),
};

/** For configurations, the id of `public` is an empty text. */
function mappingFormV2(namespace: string): Record<string, string> {
  return { tenant: namespace === 'public' ? '' : namespace, group: mappingGroup };
}

function mappingsIn(page: unknown): readonly Mapping[] {
  return listIn(objectOf(page, 'page').pageItems, 'pageItems').map((each) => {
    const item = objectOf(each, 'configuration');
    return { name: stringAt(item, 'dataId'), content: stringAt(item, 'content') };
  });
}

/** Pages are small, because 2.x sends the content, too. */
function configurationPage(number: number): Record<string, string> {
  return { ...mappingPage, pageNo: String(number), pageSize: '200' };
}

function configurationsIn(data: unknown, groupKey: string): ConfigurationPage {
  const page = objectOf(data, 'page');
  const items = listIn(page.pageItems, 'pageItems').map((each) => {
    const item = objectOf(each, 'configuration');
    return { group: stringAt(item, groupKey), dataId: stringAt(item, 'dataId') };
  });
  return { pages: numberAt(page, 'pagesAvailable'), items };
}

function clientsIn(body: unknown): readonly string[] {
  return stringsIn(decodeData(body), 'clients');
}

function namespacesIn(body: unknown): readonly string[] {
  const services = listIn(decodeData(body), 'services');
  return services.map((each) => stringAt(objectOf(each, 'service'), 'namespaceId') || 'public');
}

function usedNamespacesIn(body: unknown): readonly string[] {
  const answer = objectOf(body, 'answer');
  // 2.2.3 to 2.5 use the second name.
  const services = objectOf(answer.services ?? answer['META-INF/services'], 'services');
  return Object.keys(services).filter((id) => listIn(services[id], 'names').length > 0);
}

function editedForm(edited: NacosInstance, namespace: string): Record<string, string> {
  const { name, ip, port, cluster, ephemeral, metadata } = edited;
  return {
    namespaceId: namespace,
    serviceName: name,
    consistencyType: ephemeral ? 'ephemeral' : 'persist',
    instances: JSON.stringify([{ ip, port, clusterName: cluster, ephemeral }]),
    metadata: JSON.stringify(Object.fromEntries(Object.keys(metadata).map((key) => [key, '']))),
  };
}

export function read(path: string, form: Readonly<Record<string, string>>): Call {
  return { method: 'GET', path, form: new URLSearchParams(form), use: 'read' };
}

function remove(path: string, form: Readonly<Record<string, string>>): Call {
  return { method: 'DELETE', path, form: new URLSearchParams(form), use: 'write' };
}

function pageForm({ namespace, number, size, name, group }: PageQuery): Record<string, string> {
  return {
    namespaceId: namespace,
    pageNo: String(number),
    pageSize: String(size),
    ...(name === '' ? {} : { serviceNameParam: name, groupNameParam: group }),
  };
}

/** Leaves out syncers, which subscribe to every service. */
function consumersIn(subscribers: unknown, nameKey: string): readonly Consumer[] {
  return listIn(subscribers, 'subscribers').flatMap((each) => {
    const subscriber = objectOf(each, 'subscriber');
    if (stringAt(subscriber, 'agent').startsWith(clientName)) return [];
    const name = stringAt(subscriber, nameKey);
    return [{ name: ['', '-', 'unknown'].includes(name) ? stringAt(subscriber, 'ip') : name }];
  });
}

function membersIn(body: unknown): readonly string[] {
  return listIn(objectOf(body, 'answer').data, 'members').map((each) =>
    stringAt(objectOf(each, 'member'), 'address'),
  );
}

function stateIn(state: unknown): ServerState {
  const value = objectOf(state, 'state');
  return {
    version: typeof value.version === 'string' ? value.version : undefined,
    // 2.x uses the second name.
    isClustered: value.startup_mode === 'cluster' || value.standalone_mode === 'cluster',
  };
}
