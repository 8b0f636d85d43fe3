// Parses Consul's JSON (consul.md, "API"). Missing fields get defaults. A wrong format throws an
// `AnswerError` that names the field.

import type { StringMap } from '../../../model/service.ts';
import { contentKeys } from '../../codec/metadata-keys.ts';
import { isLanTag, type TaggedAddresses } from '../../codec/tagged-addresses.ts';
import {
  AnswerError,
  listIn,
  listOf,
  numberAt,
  objectOf,
  stringAt,
  stringMapIn,
  stringsIn,
  type Json,
} from '../../http/json.ts';

export interface ConsulCheck {
  readonly node: string;
  readonly id: string;
  /** `passing`, `warning`, `critical`, or any other string, because the catalog does not check it. */
  readonly status: string;
  /** Empty for a check of the whole node. */
  readonly service: string;
}

/** An instance as the health API returns it, with its node. */
export interface ConsulInstance {
  readonly node: string;
  readonly nodeAddress: string;
  readonly datacenter: string;
  readonly zone: string;
  /** Unique on its node. */
  readonly id: string;
  /** The service's name. */
  readonly name: string;
  /** Empty or `typical` for an application, otherwise a proxy or gateway. */
  readonly kind: string;
  /** Empty if it has the address of its node. */
  readonly address: string;
  readonly port: number;
  readonly tags: readonly string[];
  readonly meta: StringMap;
  readonly weights: { readonly passing: number; readonly warning: number };
  /** Without those that Consul adds by itself. `undefined` if that leaves none. */
  readonly tagged?: TaggedAddresses | undefined;
  /** From 1.22 on. `port` is the default one of these. */
  readonly ports?: readonly { readonly name: string; readonly port: number }[];
  /** Whether it uses each of the fields that a transaction cannot write, or that belong to its node or its mesh. */
  readonly uncopied?: Readonly<Record<string, boolean>>;
  readonly checks: readonly ConsulCheck[];
  readonly modifyIndex: number;
  /** Differs between two registrations of the same instance. `undefined` if its node has no id. */
  readonly registered?: string | undefined;
}

/**
 * Returns the names from an answer of `/catalog/services`, each with its tags as one string. Before
 * 1.21.2, Consul accepted entries without a name. No consumer can ask for these, nor can we.
 */
export function decodeNames(body: unknown): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(objectOf(body, 'answer'))
      .filter(([name]) => name !== '')
      // Consul lists the tags in another order each time.
      .map(([name, tags]) => [name, JSON.stringify([...stringsIn(tags, 'tags')].sort())]),
  );
}

/**
 * Parses an answer of `/health/service/{name}`. If `translated`, instances have the address for callers
 * in other datacenters, if there is one.
 */
export function decodeInstances(body: unknown, translated = false): readonly ConsulInstance[] {
  return listOf(body, 'answer').map((each) => decodeInstance(each, translated));
}

/** Parses an answer of `/health/state/{state}`. */
export function decodeChecks(body: unknown): readonly ConsulCheck[] {
  return listOf(body, 'answer').map(decodeCheck);
}

/** These fields show whether an instance has changed. */
export type InstanceSummary = Pick<ConsulInstance, 'name' | 'node' | 'nodeAddress' | 'modifyIndex'>;

/**
 * Returns the instances of all nodes from an answer of `/internal/ui/nodes`, without those of the
 * mesh, and those that a peer exports to this Consul. Other calls do not list these.
 */
export function decodeSummaries(body: unknown): readonly InstanceSummary[] {
  return listOf(body, 'answer').flatMap((each) => {
    const node = objectOf(each, 'node');
    if (stringAt(node, 'PeerName') !== '') return [];
    return listIn(node.Services, 'Services')
      .map((one) => objectOf(one, 'service'))
      .filter((service) => isPlain({ kind: stringAt(service, 'Kind') }))
      .map((service) => ({
        name: stringAt(service, 'Service'),
        node: stringAt(node, 'Node'),
        nodeAddress: stringAt(node, 'Address'),
        modifyIndex: numberAt(service, 'ModifyIndex'),
      }));
  });
}

/** Returns false for proxies and gateways of the mesh, which are useless without it. */
export function isPlain({ kind }: Pick<ConsulInstance, 'kind'>): boolean {
  return kind === '' || kind === 'typical';
}

/** Parses an answer of `/status/peers`. */
export function decodeServers(body: unknown): readonly string[] {
  return stringsIn(listOf(body, 'peers'), 'peers');
}

/** Parses an answer of `/agent/self`. */
export function decodeAgent(body: unknown): {
  readonly version: string;
  readonly datacenter: string;
  /** Only a server has it. */
  readonly raft?: { readonly term: number; readonly snapshotIndex: number };
} {
  const { Config, Stats } = objectOf(body, 'answer');
  const config = objectOf(Config, 'Config');
  const raft = objectOf(objectOf(Stats ?? {}, 'Stats').raft ?? {}, 'raft');
  const [term, snapshotIndex] = [Number(raft.term), Number(raft.last_snapshot_index)];
  return {
    version: stringAt(config, 'Version'),
    datacenter: stringAt(config, 'Datacenter'),
    ...(term > 0 && snapshotIndex >= 0 && { raft: { term, snapshotIndex } }),
  };
}

/** Returns the metadata of this node from an answer of `/catalog/nodes`. */
export function decodeNodeMeta(body: unknown, node: string): StringMap | undefined {
  const found = listOf(body, 'answer')
    .map((each) => objectOf(each, 'node'))
    .find((each) => each.Node === node);
  return found === undefined ? undefined : stringMapIn(found.Meta, 'Meta');
}

export interface EmptyNode {
  readonly meta: StringMap;
  readonly modifyIndex: number;
}

/** Returns the node from an answer of `/catalog/node-services`, if it exists and has no services. */
export function decodeEmptyNode(body: unknown): EmptyNode | undefined {
  const { Node, Services } = objectOf(body ?? {}, 'answer');
  if (!Node || listIn(Services, 'Services').length > 0) return undefined;
  const node = objectOf(Node, 'Node');
  return { meta: stringMapIn(node.Meta, 'Meta'), modifyIndex: numberAt(node, 'ModifyIndex') };
}

function decodeInstance(value: unknown, translated: boolean): ConsulInstance {
  const entry = objectOf(value, 'entry');
  const node = objectOf(entry.Node, 'Node');
  const service = objectOf(entry.Service, 'Service');
  const weights = service.Weights === undefined ? {} : objectOf(service.Weights, 'Weights');
  const locality = node.Locality ?? service.Locality;
  const meta = stringMapIn(service.Meta, 'Meta');
  // A copy must be read as it was written.
  const isTranslated = translated && meta[contentKeys.model] === undefined;
  const wanOf = ({ TaggedAddresses }: Json): unknown =>
    isTranslated ? objectOf(TaggedAddresses ?? {}, 'TaggedAddresses').wan : undefined;
  const place = objectOf(wanOf(service) ?? service, 'wan');
  const address = stringAt(place, 'Address');
  const instance: ConsulInstance = {
    node: stringAt(node, 'Node'),
    nodeAddress: stringAt(node, 'Address'),
    datacenter: stringAt(node, 'Datacenter'),
    zone:
      locality === undefined || locality === null
        ? ''
        : stringAt(objectOf(locality, 'Locality'), 'Zone'),
    id: stringAt(service, 'ID'),
    name: stringAt(service, 'Service'),
    kind: stringAt(service, 'Kind'),
    address: address === '' ? stringAt({ address: wanOf(node) }, 'address') : address,
    port: numberAt(place, 'Port') || numberAt(service, 'Port'),
    tags: stringsIn(service.Tags, 'Tags'),
    meta,
    tagged: decodeTagged(service, place !== service),
    ports: listIn(service.Ports, 'Ports').map((each) => {
      const port = objectOf(each, 'port');
      return { name: stringAt(port, 'Name'), port: numberAt(port, 'Port') };
    }),
    uncopied: {
      Locality: locality !== undefined && locality !== null,
      SocketPath: stringAt(service, 'SocketPath') !== '',
      Connect: objectOf(service.Connect ?? {}, 'Connect').Native === true,
      'Node.Meta': Object.keys(node.Meta ?? {}).some((key) => !/^(consul|external)-/.test(key)),
    },
    weights: { passing: weightOf(weights.Passing), warning: weightOf(weights.Warning) },
    checks: listIn(entry.Checks, 'Checks').map(decodeCheck),
    modifyIndex: numberAt(service, 'ModifyIndex'),
    registered:
      stringAt(node, 'ID') === ''
        ? undefined
        : `${stringAt(node, 'ID')}@${numberAt(service, 'CreateIndex')}`,
  };
  if (instance.node === '' || instance.id === '' || instance.name === '') {
    throw new AnswerError('entry without node, id or service');
  }
  return instance;
}

function decodeTagged(service: Json, isAtWan: boolean): TaggedAddresses | undefined {
  const all = Object.entries(objectOf(service.TaggedAddresses ?? {}, 'TaggedAddresses'));
  const own = all.flatMap(([tag, value]) => {
    const tagged = objectOf(value, 'tagged address');
    const [Address, Port] = [stringAt(tagged, 'Address'), numberAt(tagged, 'Port')];
    const isMain = Address === service.Address && Port === numberAt(service, 'Port');
    const isImplied = isMain && /^[lw]an_ipv[46]$/.test(tag);
    // Virtual addresses only exist in the mesh of their datacenter.
    const isLocal = /^(consul-)?virtual\b/.test(tag) || (isAtWan && isLanTag(tag));
    return isImplied || isLocal ? [] : [[tag, { Address, Port }] as const];
  });
  return own.length === 0 ? undefined : Object.fromEntries(own);
}

function decodeCheck(value: unknown): ConsulCheck {
  const check = objectOf(value, 'check');
  return {
    node: stringAt(check, 'Node'),
    id: stringAt(check, 'CheckID'),
    status: stringAt(check, 'Status'),
    service: stringAt(check, 'ServiceName'),
  };
}

function weightOf(value: unknown): number {
  return typeof value === 'number' && Number.isSafeInteger(value) ? value : 1;
}

export type Agent = ReturnType<typeof decodeAgent>;
