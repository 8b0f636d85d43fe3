// The registration of an application in the common model, whatever its layout.

import {
  serviceContentFields,
  type Instance,
  type Service,
  type ServiceKey,
  type StringMap,
} from '../../../../model/service.ts';
import { dataCenterFrom, healthFrom, listIn } from '../../../codec/instance-fields.ts';
import { contentKeys, identityKeys } from '../../../codec/metadata-keys.ts';
import { serviceFrom } from '../../../codec/service-content.ts';
import { serviceIdOf } from '../service-id.ts';

export type ServiceContent = Pick<Service, (typeof serviceContentFields)[number]>;

/** A provider of Dubbo, as its URL describes it. */
export interface DubboUrl {
  readonly protocol: string;
  readonly user?: string | undefined;
  readonly host: string;
  readonly port: number;
  readonly path: string;
  readonly parameters: StringMap;
  /** The parameters that it only has with the prefix `default.`, if any. */
  readonly implied?: readonly string[];
}

export interface Native {
  readonly key: ServiceKey;
  readonly instance: Instance;
  /** The content of its service, as the application registered it. */
  readonly service: ServiceContent;
  /** Whether the application sets the content of its service explicitly. */
  readonly declaresService: boolean;
  /** When it registered. If two have the same id, the later one counts. */
  readonly sinceMs: number;
  /** Set for a provider of Dubbo. */
  readonly url: DubboUrl | undefined;
}

/** A registration with only the layout's own fields. */
export interface Draft {
  readonly key: ServiceKey;
  readonly instance: Omit<Instance, 'serviceId' | 'version'>;
  readonly service: Partial<ServiceContent>;
  readonly sinceMs: number;
  readonly url?: DubboUrl;
}

/** With these keys in its metadata, an application can set fields that its layout lacks. */
const { name: _name, ...identity } = identityKeys;
const { model: _model, ...content } = contentKeys;
export const overrideKeys = { ...identity, ...content } as const;
const ownKeys = new Set<string>(Object.values(overrideKeys));
const defaultContent = contentOf(
  serviceFrom(
    { domain: '', project: '', environment: '', app: '', name: '', version: '' },
    '',
    undefined,
    undefined,
  ),
);

/**
 * Returns the registration. Values under `overrideKeys` take precedence over the layout's own fields.
 */
export function nativeFrom({ key: base, instance, service, sinceMs, url }: Draft): Native {
  const metadata = instance.properties;
  const key: ServiceKey = {
    name: base.name,
    app: metadata[overrideKeys.app] ?? base.app,
    version: metadata[overrideKeys.version] ?? base.version,
    environment: metadata[overrideKeys.environment] ?? base.environment,
    domain: metadata[overrideKeys.domain] ?? base.domain,
    project: metadata[overrideKeys.project] ?? base.project,
  };
  const serviceId = serviceIdOf(key);
  const text = metadata[overrideKeys.service];
  return {
    key,
    declaresService: text !== undefined,
    sinceMs,
    url,
    instance: {
      ...instance,
      serviceId,
      endpoints: listIn(metadata[overrideKeys.endpoints]) ?? instance.endpoints,
      hostName: metadata[overrideKeys.hostName] ?? instance.hostName,
      status: exactStatus(metadata[overrideKeys.status], instance.status),
      properties: withoutOverrides(metadata),
      healthCheck: healthFrom(metadata[overrideKeys.health]) ?? instance.healthCheck,
      dataCenterInfo: dataCenterFrom(metadata[overrideKeys.dataCenter]) ?? instance.dataCenterInfo,
      version: key.version,
    },
    service:
      text === undefined
        ? { ...defaultContent, ...service }
        : contentOf(serviceFrom(key, serviceId, text, undefined)),
  };
}

function contentOf(service: Service): ServiceContent {
  return Object.fromEntries(
    serviceContentFields.map((field) => [field, service[field]]),
  ) as unknown as ServiceContent;
}

/** Returns the more exact status if the layout only has DOWN for it. */
function exactStatus(metadata: string | undefined, status: Instance['status']): Instance['status'] {
  return metadata === 'OUTOFSERVICE' && status === 'DOWN' ? metadata : status;
}

function withoutOverrides(properties: StringMap): StringMap {
  return Object.fromEntries(Object.entries(properties).filter(([key]) => !ownKeys.has(key)));
}
