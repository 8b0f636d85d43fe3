// Defines which nodes matter, and parses them: those of all layouts, and the syncer's own.

import type { Instance, Service } from '../../../model/service.ts';
import { copyIn, parseUrl, readProvider, type DubboUrl } from './layouts/dubbo-url.ts';
import {
  dubboClass,
  readDubboApplication,
  type DubboApplication,
} from './layouts/dubbo-application.ts';
import { chassisClass, readChassis } from './layouts/java-chassis.ts';
import { readCurator } from './layouts/curator.ts';
import type { Native } from './layouts/native.ts';
import { readSpring, springClass } from './layouts/spring-cloud.ts';
import { copyNamed, readRecord } from './records.ts';
import { nameIn } from './service-id.ts';
import type { Interest, TreeNode } from './tree.ts';

export interface Roots {
  /** Dubbo's `group`. */
  readonly dubbo: string;
  /** Of Spring Cloud and Dubbo 3. */
  readonly services: string;
  readonly chassis: string;
  readonly own: string;
}

/** The kind of a node for its readers. `other` is one that we do not know. */
export type Payload = 'spring' | 'chassis' | 'dubbo' | 'dubbo-application' | 'other';

export type Content =
  /** An application's own instance. */
  | {
      readonly is: 'native';
      readonly payload: Payload;
      readonly native: Native;
      readonly url?: DubboUrl | undefined;
    }
  /**
   * An instance of a Dubbo 3 application. Its providers are registered at interface level as well.
   */
  | {
      readonly is: 'dubbo-application';
      readonly payload: 'dubbo-application';
      readonly application: DubboApplication;
    }
  /**
   * A node that we wrote for consumers of the copy `of`. `text` is its data, or empty if the name
   * contains everything.
   */
  | {
      readonly is: 'projection';
      readonly payload: Payload;
      readonly of: string;
      readonly text: string;
    }
  | { readonly is: 'copy'; readonly copy: Instance }
  | { readonly is: 'service'; readonly service: Service }
  | { readonly is: 'text'; readonly text: string }
  /** Unreadable, or from an unknown kind of application. */
  | { readonly is: 'other'; readonly payload: Payload }
  | { readonly is: 'folder' };
export type Node = TreeNode<Content>;

/** Folders in Dubbo's root that are not interfaces. */
const notInterfaces = new Set(['config', 'mapping', 'metadata']);

/**
 * `interestIn` returns the part of a node that matters, and `read` parses it. `mayBeDenied` is false
 * for the syncer's own records, because nothing can be decided without them.
 */
export function createContents(roots: Roots): {
  interestIn(path: string): Interest | undefined;
  mayBeDenied(path: string): boolean;
  /** Whether the folder of a service, or the node of an instance, would contain this instance. */
  wouldHold(path: string, instance: Pick<Instance, 'serviceId' | 'instanceId'>): boolean;
  read(path: string, data: Buffer): Content;
} {
  const interests: readonly (readonly [
    string,
    (parts: readonly string[]) => Interest | undefined,
  ])[] = [
    [roots.own, interestInOwn],
    [roots.dubbo, interestInDubbo],
    [roots.services, interestInServices],
    [
      roots.chassis,
      (parts) => (parts.length < 4 ? 'folder' : parts.length === 4 ? 'data' : undefined),
    ],
  ];
  const below = (root: string, path: string): readonly string[] | undefined => {
    if (path === root) return [];
    return path.startsWith(`${root}/`) ? path.slice(root.length + 1).split('/') : undefined;
  };
  const interestIn = (path: string): Interest | undefined => {
    for (const [root, interest] of interests) {
      const parts = below(root, path);
      if (parts !== undefined) return interest(parts);
    }
    return undefined;
  };
  return {
    interestIn,
    mayBeDenied: (path) => below(roots.own, path) === undefined,
    wouldHold(path, { serviceId, instanceId }) {
      const name = nameIn(serviceId);
      const [interfaceName] = below(roots.dubbo, path) ?? [];
      // The group and the version of a provider can follow.
      if (interfaceName !== undefined) {
        return `${encodeURIComponent(name)}-`.startsWith(`${interfaceName}-`);
      }
      const parts = below(roots.services, path) ?? below(roots.chassis, path)?.slice(2) ?? [];
      return `${name}/${instanceId}/`.startsWith(`${parts.join('/')}/`);
    },
    read(path, data) {
      const interest = interestIn(path);
      if (interest === 'folder') return folder;
      const own = below(roots.own, path);
      if (own !== undefined) return interest === 'name' ? folder : readOwn(own[0], data);
      const parts = below(roots.dubbo, path);
      if (parts === undefined) return readCuratorNode(path, data);
      if (parts[0] === 'mapping') return { is: 'text', text: data.toString() };
      const url = parseUrl(parts[2] ?? '');
      const of = copyIn(url);
      if (of !== undefined) return { is: 'projection', payload: 'dubbo', of, text: '' };
      const native = url && readProvider(url, url.parameters.interface ?? parts[0] ?? '');
      return native === undefined ? other : { is: 'native', payload: 'dubbo', native, url };
    },
  };
}

const folder: Content = { is: 'folder' };
const other: Content = { is: 'other', payload: 'other' };

/**
 * `<name>/<id>`. The name can have slashes: with `spring.cloud.zookeeper.prefix`, an application of
 * Spring Cloud is at `<prefix>/<name>/<id>`. Copies have nothing in them.
 */
function interestInServices(parts: readonly string[]): Interest | undefined {
  if (parts.length < 2) return 'folder';
  const copy = parts.findIndex((part) => copyNamed(part) !== undefined);
  if (copy < 0) return 'data-and-folder';
  return copy === parts.length - 1 ? 'data' : undefined;
}

/** `services/<id>`, `copies/<service>/<id>`, `metadata/<path>`, `keeper`. */
function interestInOwn(parts: readonly string[]): Interest | undefined {
  switch (parts[0]) {
    case 'services':
      return (['folder', 'folder', 'data'] as const)[parts.length];
    case 'copies':
      return (['folder', 'folder', 'folder', 'data'] as const)[parts.length];
    case 'metadata':
      return (['folder', 'folder', 'name'] as const)[parts.length];
    case 'keeper':
      return parts.length === 1 ? 'data' : undefined;
    default:
      return parts.length === 0 ? 'folder' : undefined;
  }
}

/** `<interface>/providers/<URL>`, `mapping/<interface>`. */
function interestInDubbo(parts: readonly string[]): Interest | undefined {
  const [first, second] = parts;
  if (parts.length < 2)
    return parts.length === 0 || !notInterfaces.has(first ?? '') || first === 'mapping'
      ? 'folder'
      : undefined;
  if (first === 'mapping') return parts.length === 2 ? 'data' : undefined;
  if (notInterfaces.has(first ?? '') || second !== 'providers') return undefined;
  return ([undefined, undefined, 'folder', 'name'] as const)[parts.length];
}

function readOwn(kind: string | undefined, data: Buffer): Content {
  const text = data.toString();
  if (kind === 'keeper') return { is: 'text', text };
  return readRecord(text) ?? other;
}

const payloads: Readonly<Record<string, Payload>> = {
  [springClass]: 'spring',
  [chassisClass]: 'chassis',
  [dubboClass]: 'dubbo-application',
};

function readCuratorNode(path: string, data: Buffer): Content {
  const of = copyNamed(path.slice(path.lastIndexOf('/') + 1));
  const read = readCurator(data);
  const payload = payloads[read?.payload?.['@class'] ?? ''] ?? 'other';
  if (of !== undefined) return { is: 'projection', payload, of, text: data.toString() };
  switch (read?.payload?.['@class']) {
    case springClass: {
      const native = readSpring(read);
      return native === undefined ? { is: 'other', payload } : { is: 'native', payload, native };
    }
    case chassisClass: {
      const native = readChassis(read);
      return native === undefined ? { is: 'other', payload } : { is: 'native', payload, native };
    }
    case dubboClass:
      return {
        is: 'dubbo-application',
        payload: 'dubbo-application',
        application: readDubboApplication(read),
      };
    default:
      return other;
  }
}
