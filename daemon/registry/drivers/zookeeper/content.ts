// Defines which nodes matter, and parses them: those of all layouts, and the syncer's own.

import type { Instance, Service } from '../../../model/service.ts';
import { hash52 } from '../../../support/hash.ts';
import { isYamlRuleName, readUrlRule, readYamlRule, type DubboRule } from './dubbo/rules.ts';
import { copyIn, parseUrl, readProvider } from './layouts/dubbo-url.ts';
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
  /** Dubbo's registry `group`. If applications set one, it also has their application level. */
  readonly dubbo: string;
  /** Of Spring Cloud, and of Dubbo 3 without a group. It may be the same as `dubbo`. */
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
   * A node that we wrote for consumers of the copy `of`. `hash` is that of its data, which is empty if
   * the name contains everything.
   */
  | {
      readonly is: 'projection';
      readonly payload: Payload;
      readonly of: string;
      readonly hash: number;
    }
  | { readonly is: 'copy'; readonly copy: Instance }
  | { readonly is: 'service'; readonly service: Service }
  | { readonly is: 'rule'; readonly rule: DubboRule }
  | { readonly is: 'text'; readonly text: string }
  /** Unreadable, or from an unknown kind of application. */
  | { readonly is: 'other'; readonly payload: Payload }
  | { readonly is: 'folder' };
export type Node = TreeNode<Content>;

/** Folders in Dubbo's root that are not interfaces. */
const notInterfaces = new Set(['config', 'mapping', 'metadata']);
const ruleFolders = new Set(['configurators', 'routers']);
const interfaceFolders = new Set(['providers', 'consumers', ...ruleFolders]);

/**
 * `interestIn` returns the part of a node that matters, and `read` parses it. `mayBeDenied` is false
 * for the syncer's own records, because nothing can be decided without them.
 */
export function createContents(roots: Roots): {
  interestIn(path: string): Interest | undefined;
  mayBeDenied(path: string): boolean;
  /** Whether a node is one of Dubbo's rules, or a folder that has no instances but rules. */
  isOfRules(path: string): boolean;
  /** Whether rules are unknown if this node is denied. The name of a URL rule is all of that rule. */
  hidesRules(path: string): boolean;
  /** Whether Dubbo gives this node another meaning than that of an application or an instance. */
  isReserved(path: string): boolean;
  /** Whether the folder of a service, or the node of an instance, would contain this instance. */
  wouldHold(path: string, instance: Pick<Instance, 'serviceId' | 'instanceId'>): boolean;
  read(path: string, data: Buffer): Content;
} {
  const interests: readonly (readonly [
    string,
    (parts: readonly string[]) => Interest | undefined,
  ])[] = [
    [roots.own, interestInOwn],
    [
      roots.dubbo,
      (parts) => {
        if (isReservedIn(parts)) return interestInDubbo(parts);
        if (roots.dubbo === roots.services) return interestInServices(parts);
        return (['folder', 'folder', 'data'] as const)[parts.length];
      },
    ],
    [roots.services, interestInServices],
    [
      roots.chassis,
      (parts) => (parts.length < 4 ? 'folder' : parts.length === 4 ? 'data' : undefined),
    ],
  ];
  const below = (root: string, path: string): readonly string[] | undefined => {
    if (path === root) return [];
    return path[root.length] === '/' && path.startsWith(root)
      ? path.slice(root.length + 1).split('/')
      : undefined;
  };
  const interestIn = (path: string): Interest | undefined => {
    for (const [root, interest] of interests) {
      const parts = below(root, path);
      if (parts !== undefined) return interest(parts);
    }
    return undefined;
  };
  const isOfRules = (path: string): boolean => {
    const [first, second = ''] = below(roots.dubbo, path) ?? [];
    return first === 'config' || ruleFolders.has(second);
  };
  return {
    interestIn,
    isOfRules,
    hidesRules(path) {
      const [first, second = '', url] = below(roots.dubbo, path) ?? [];
      return first === 'config' || (ruleFolders.has(second) && url === undefined);
    },
    isReserved: (path) => isReservedIn(below(roots.dubbo, path) ?? []),
    mayBeDenied: (path) => below(roots.own, path) === undefined,
    wouldHold(path, { serviceId, instanceId }) {
      if (isOfRules(path)) return false;
      const name = nameIn(serviceId);
      const [interfaceName, second = 'providers'] = below(roots.dubbo, path) ?? [];
      if (interfaceName !== undefined) {
        // The group and the version of a provider can follow.
        const isOfService = `${encodeURIComponent(name)}-`.startsWith(`${interfaceName}-`);
        if (isOfService && second === 'providers') return true;
        if (roots.dubbo !== roots.services) return false;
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
      if (isReservedIn(parts)) return readDubboNode(path, parts, data);
      const content = readCuratorNode(path, data);
      const isRead = roots.dubbo === roots.services || content.payload === 'dubbo-application';
      // Such as the notes of consoles, next to the folders of an interface.
      return isRead ? content : folder;
    },
  };
}

const folder: Content = { is: 'folder' };
const other = { is: 'other', payload: 'other' } as const;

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

/** Everything else in Dubbo's root is `<application>/<id>`. */
function isReservedIn([first = '', second = '']: readonly string[]): boolean {
  return notInterfaces.has(first) || interfaceFolders.has(second);
}

/** `<interface>/{providers,configurators,routers}/<URL>`, `mapping/<interface>`, `config/dubbo/<rule>`. */
function interestInDubbo(parts: readonly string[]): Interest | undefined {
  const [first, second = '', third = ''] = parts;
  if (first === 'mapping') return ([undefined, 'folder', 'data'] as const)[parts.length];
  if (first === 'metadata' || parts.length > 3) return undefined;
  if (first === 'config') {
    if (parts.length === 3) return second === 'dubbo' && isYamlRuleName(third) ? 'data' : undefined;
    return parts.length === 1 || second === 'dubbo' ? 'folder' : undefined;
  }
  // The folder shows that consumers use this root.
  if (second === 'consumers') return parts.length === 2 ? 'name' : undefined;
  if (parts.length === 2) return 'folder';
  // Rules have no data either. But the tree lists folders of names again and again, and most have no rules.
  return second === 'providers' ? 'name' : 'data';
}

function readDubboNode(path: string, parts: readonly string[], data: Buffer): Content {
  const [first = '', second, name = ''] = parts;
  if (first === 'mapping') return { is: 'text', text: data.toString() };
  if (second !== 'providers') {
    const rule =
      first === 'config' ? readYamlRule(path, name, data.toString()) : readUrlRule(path, name);
    return rule === undefined ? folder : { is: 'rule', rule };
  }
  const url = parseUrl(name);
  const of = copyIn(url);
  if (of !== undefined) return { is: 'projection', payload: 'dubbo', of, hash: hash52('') };
  if (url === undefined) return other;
  const native = readProvider(url, url.parameters.interface ?? first);
  return native === undefined ? other : { is: 'native', payload: 'dubbo', native };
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

function readCuratorNode(path: string, data: Buffer): Extract<Content, { payload: Payload }> {
  const of = copyNamed(path.slice(path.lastIndexOf('/') + 1));
  const read = readCurator(data);
  const payload = payloads[read?.payload?.['@class'] ?? ''] ?? 'other';
  if (of !== undefined) return { is: 'projection', payload, of, hash: hash52(data) };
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
