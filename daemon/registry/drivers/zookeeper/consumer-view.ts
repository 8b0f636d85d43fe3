// What a consumer at a ZooKeeper gets for a copy, in the layout that it reads. Pure.

import type { ConsumerView, Defect } from '../../../model/consumer-view.ts';
import { because, type Reason } from '../../../model/reason.ts';
import type { Instance, Service } from '../../../model/service.ts';
import {
  httpTargetAt,
  keyValues,
  missingKeys,
  targetOf,
  viewOf,
} from '../../codec/consumer-view.ts';
import { isDubboApplication } from '../../codec/dubbo/metadata.ts';
import { dialOf } from '../../codec/endpoints.ts';
import { defaultKey } from '../../codec/service-ids.ts';
import type { Level } from './dubbo/levels.ts';
import { buildUrl } from './layouts/dubbo-url.ts';
import { omitsContracts } from './layouts/java-chassis.ts';
import type { DubboUrl } from './layouts/native.ts';
import { layoutNames, type LayoutName } from './projection.ts';

/** What the view depends on at this site. */
export interface ConsumerContext {
  /** The layouts in which copies are written. */
  layouts(): readonly LayoutName[];
  /** Whether applications here are known to read this layout. */
  isRead(layout: LayoutName): boolean;
  /** Returns the folder for Spring Cloud's copies of this name if no copy can be in it. */
  closedFolder(name: string): string | undefined;
  /** Returns why consumers of Dubbo look in another folder, if they do. */
  otherGroup(): Reason | undefined;
  level(url: DubboUrl): Level;
  /** Returns the name of a rule here that disables the provider. */
  disablingRule(url: DubboUrl): string | undefined;
}

const withoutApplications: ConsumerContext = {
  layouts: () => layoutNames,
  isRead: () => false,
  closedFolder: () => undefined,
  otherGroup: () => undefined,
  level: () => ({ places: [] }),
  disablingRule: () => undefined,
};

/** The URL has these in other parts, or needs none. */
const keysOutsideQuery = new Set([
  'protocol',
  'path',
  'category',
  'timestamp',
  'enabled',
  'disabled',
]);

export function consumerViewOf(
  copy: Instance,
  service: Service,
  site: ConsumerContext = withoutApplications,
): ConsumerView {
  const url = buildUrl(copy, 0);
  if (url !== undefined) return dubboView(copy, url, site);
  // Nobody calls an application of Dubbo by its name. Its providers are services of their own.
  if (isDubboApplication(copy.properties))
    return { name: service.name, target: targetOf(copy.endpoints) };
  return httpView(copy, service, site);
}

function dubboView(copy: Instance, url: DubboUrl, site: ConsumerContext): ConsumerView {
  const { interface: api = '', version, group } = url.parameters;
  const name = `${group ? `${group}/` : ''}${api}${version ? `:${version}` : ''}`;
  const layouts = site.layouts();
  if (!layouts.includes('dubbo')) return withoutLayout(name, 'dubbo', layouts);
  const rule = site.disablingRule(url);
  const keys = missingKeys(copy.properties, url.parameters).filter(
    (key) => !keysOutsideQuery.has(key),
  );
  return viewOf(
    copy,
    { name, target: targetOf(copy.endpoints) },
    unusable(site.otherGroup()),
    unusable(levelReason(site.level(url))),
    unusable(rule === undefined ? undefined : because('view-dubbo-disabled', { rule })),
    keys.length === 0
      ? undefined
      : { effect: 'changed', reason: because('view-dubbo-url', keyValues(keys)) },
  );
}

function levelReason({ hiddenBy }: Level): Reason | undefined {
  if (hiddenBy === undefined) return undefined;
  const { app: application } = hiddenBy;
  return hiddenBy.cause === 'mixed'
    ? because('view-dubbo-level', { application, others: hiddenBy.others })
    : because('view-dubbo-level-folder', { application });
}

function httpView(copy: Instance, service: Service, site: ConsumerContext): ConsumerView {
  const { name } = service;
  const layouts = site.layouts();
  const forSpring = layouts.includes('spring-cloud');
  const forChassis = layouts.includes('java-chassis') && !name.includes('/');
  if (!forSpring && !forChassis) return withoutLayout(name, 'spring-cloud', layouts);
  const target = targetOf(copy.endpoints);
  // Only java-chassis speaks Highway.
  const isChassisOnly = !forSpring || (forChassis && target?.protocol === 'highway');
  const contracts: Defect | undefined =
    forChassis && (isChassisOnly || site.isRead('java-chassis')) && omitsContracts(service)
      ? { effect: 'changed', reason: because('view-chassis-contracts') }
      : undefined;
  if (isChassisOnly) return viewOf(copy, { name: chassisName(service), target }, contracts);
  const folder = site.closedFolder(name);
  if (folder === undefined) {
    return viewOf(copy, { name, target: httpTargetAt(dialOf(copy.endpoints)) }, contracts);
  }
  const reason = because('view-zookeeper-folder', { folder });
  if (!forChassis || !site.isRead('java-chassis')) {
    return { name, target: undefined, defects: [{ effect: 'unusable', reason }] };
  }
  return viewOf(
    copy,
    { name: chassisName(service), target },
    { effect: 'changed', reason },
    contracts,
  );
}

/** Consumers name another application as `application:service`, and see only their own environment. */
function chassisName({ environment, app, name }: Service): string {
  const inApp = app === defaultKey.app ? name : `${app}:${name}`;
  return environment === '' ? inApp : `${environment}/${inApp}`;
}

function withoutLayout(
  name: string,
  needed: LayoutName,
  layouts: readonly LayoutName[],
): ConsumerView {
  const reason = because('view-zookeeper-layout', { needed, layouts: layouts.join(', ') });
  return { name, target: undefined, defects: [{ effect: 'unusable', reason }] };
}

function unusable(reason: Reason | undefined): Defect | undefined {
  return reason && { effect: 'unusable', reason };
}
