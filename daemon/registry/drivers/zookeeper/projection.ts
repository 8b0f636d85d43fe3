// Determines the nodes that consumers read of a copy, in the layouts of the applications at this
// site. Each layout has its own class of payload, and a reader that finds another class ignores the
// whole service. So a copy is only in a folder while all nodes there have its class.

import type { Instance, Service } from '../../../model/service.ts';
import { sharedText } from '../../../support/compact-strings.ts';
import { hash52 } from '../../../support/hash.ts';
import { isDubboApplication } from '../../codec/dubbo/metadata.ts';
import type { Content, Payload, Roots } from './content.ts';
import type { Levels } from './dubbo/levels.ts';
import { writeDubboApplication } from './layouts/dubbo-application.ts';
import { providersFolder, buildUrl, urlText } from './layouts/dubbo-url.ts';
import { chassisFolder, writeChassis } from './layouts/java-chassis.ts';
import type { DubboUrl } from './layouts/native.ts';
import { writeSpring } from './layouts/spring-cloud.ts';
import { copyName, nodeName } from './records.ts';
import { join, parentOf, type Tree } from './tree.ts';
import type { NodeIndex } from './node-index.ts';

/** The names for `registry.options.layouts`. */
export const layoutNames = ['spring-cloud', 'java-chassis', 'dubbo'] as const;
export type LayoutName = (typeof layoutNames)[number];
const payloadOf = {
  'spring-cloud': 'spring',
  'java-chassis': 'chassis',
  dubbo: 'dubbo',
} as const satisfies Readonly<Record<LayoutName, Payload>>;

/** A node that a copy needs, without its data, which would be a fifth of the memory of a copy. */
export interface NodeSummary {
  readonly path: string;
  /** Of its data. */
  readonly hash: number;
  /**
   * Several copies share this node. It is written before them, and stays while one of them needs
   * it.
   */
  readonly shared?: boolean | undefined;
}

export interface Projected extends NodeSummary {
  readonly data: Buffer;
  /** What the tree would read of it. */
  readonly value?: Content;
}

export interface Projector {
  /** Returns the layouts in which copies are written now. */
  layouts(): readonly LayoutName[];
  /** Whether applications here are known to read this layout. */
  isRead(layout: LayoutName): boolean;
  /** Whether a copy can be in the folder of this name for Spring Cloud. */
  isOpen(name: string): boolean;
  nodesOf(copy: Instance, service: Service): readonly Projected[];
  /** Returns the last result of `nodesOf`, unless something has changed that it depends on. */
  lastNodesOf(copy: Instance, service: Service): readonly NodeSummary[] | undefined;
  /**
   * Returns the nodes that an existing copy may have. That of a Dubbo provider has another name if it
   * was written before its start time.
   */
  nodesSince(copy: Instance, service: Service): readonly Projected[];
}

export interface ProjectorOptions {
  readonly tree: Tree<Content>;
  readonly index: NodeIndex;
  readonly levels: Levels;
  readonly roots: Roots;
  /** Whether Dubbo gives this node a meaning of its own. */
  readonly isReserved: (path: string) => boolean;
  /** If empty, copies are written in the layouts that applications here use. */
  readonly wanted: readonly LayoutName[];
  readonly nowMs: () => number;
}

export function createProjector({
  tree,
  index,
  levels,
  roots,
  isReserved,
  wanted,
  nowMs,
}: ProjectorOptions): Projector {
  /**
   * Returns the layouts that applications here use, or that already have copies, because consumers
   * remain when the last application of a layout stops for a moment. Without an application of
   * Spring Cloud or java-chassis, these are all layouts.
   */
  const layouts = (): readonly LayoutName[] => {
    if (wanted.length > 0) return wanted;
    const { native, ours } = index.counts;
    const isUsed = (payload: Payload): boolean => native.has(payload) || ours.has(payload);
    if (!native.has('spring') && !native.has('chassis')) return layoutNames;
    return layoutNames.filter((name) => name === 'dubbo' || isUsed(payloadOf[name]));
  };

  /**
   * A name with slashes needs folders above it, which must not be between the instances of another service. If one
   * comes later, an empty folder has to disappear, which servers before 3.6 do not do.
   */
  const isOpen = (name: string): boolean => {
    const folder = join(roots.services, name);
    if (isReserved(folder)) return false;
    for (let above = parentOf(folder); above !== roots.services; above = parentOf(above)) {
      if (tree.isLegacy || !index.holdsOnly(above, 'other')) return false;
    }
    return index.holdsOnly(folder, 'spring');
  };

  const dubboNodes = (url: DubboUrl, id: string): readonly Projected[] => {
    const providers = providersFolder(roots.dubbo, url.parameters.interface ?? '');
    const instances = levels.of(url).places.flatMap(({ root, app }) => {
      const { data, metadata, revision } = writeDubboApplication(url, app, id);
      return [
        { ...nodeWith(`${roots.dubbo}/metadata/${app}/${revision}`, metadata), shared: true },
        nodeWith(`${root}/${app}/${id}`, data),
      ];
    });
    return [nodeWith(join(providers, urlText(url)), ''), ...instances];
  };

  const nodesAt = (copy: Instance, service: Service, atMs: number): readonly Projected[] => {
    const id = copyName(copy.instanceId);
    const url = buildUrl(copy, atMs);
    const used = layouts();
    if (url !== undefined) return used.includes('dubbo') ? dubboNodes(url, id) : [];
    const projected: Projected[] = [];
    const add = (folder: string, payload: Payload, text: string): void => {
      const { path, data, hash } = nodeWith(join(folder, id), text);
      const value = { is: 'projection', payload, of: nodeName(copy.instanceId), hash } as const;
      projected.push({ path, data, hash, value });
    };
    // This is the name of a Dubbo application. With another class of payload under it, readers of
    // `/services` would ignore the whole service.
    if (isDubboApplication(copy.properties)) return projected;
    if (used.includes('spring-cloud')) {
      const data = writeSpring(copy, service.name, id);
      if (data !== undefined && isOpen(service.name)) {
        add(`${roots.services}/${service.name}`, 'spring', data);
      }
    }
    // java-chassis has no names with slashes.
    if (used.includes('java-chassis') && !service.name.includes('/')) {
      const folder = [roots.chassis, ...chassisFolder(service)].join('/');
      add(folder, 'chassis', writeChassis(copy, service, id));
    }
    return projected;
  };

  /** Stands for everything else that the nodes depend on. */
  const fingerprint = (copy: Instance, service: Service): string => {
    const url = buildUrl(copy, nowMs());
    if (url !== undefined)
      return `dubbo ${layouts().includes('dubbo')} ${JSON.stringify(levels.of(url).places)}`;
    return `${layouts().join()} ${isOpen(service.name)}`;
  };
  const cache = new WeakMap<
    Instance,
    { readonly by: string; readonly service: Service; readonly nodes: readonly NodeSummary[] }
  >();

  return {
    layouts,
    isOpen,
    isRead: (layout) => wanted.includes(layout) || index.counts.native.has(payloadOf[layout]),
    nodesOf(copy, service) {
      const nodes = nodesAt(copy, service, nowMs());
      const summaries = nodes.map(({ path, hash, shared }) => ({ path, hash, shared }));
      cache.set(copy, { by: sharedText(fingerprint(copy, service)), service, nodes: summaries });
      return nodes;
    },
    lastNodesOf(copy, service) {
      const last = cache.get(copy);
      const isCurrent = last?.service === service && last.by === fingerprint(copy, service);
      return isCurrent ? last.nodes : undefined;
    },
    nodesSince(copy, service) {
      const now = nodesAt(copy, service, nowMs());
      if (buildUrl(copy, 0) === undefined) return now;
      const nodes = [...nodesAt(copy, service, 0), ...now];
      return [...new Map(nodes.map((node) => [node.path, node])).values()];
    },
  };
}

function nodeWith(path: string, text: string): Projected {
  const data = Buffer.from(text);
  return { path, data, hash: hash52(data) };
}
