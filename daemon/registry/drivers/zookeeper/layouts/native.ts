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

export interface Native {
  readonly key: ServiceKey;
  readonly instance: Instance;
  /** The content of its service, as the application registered it. */
  readonly service: ServiceContent;
  /** Whether the application sets the content of its service explicitly. */
  readonly speaks: boolean;
  /** When it registered. If two have the same id, the later one counts. */
  readonly sinceMs: number;
}

/** A registration with only the layout's own fields. */
export interface Draft {
  readonly key: ServiceKey;
  readonly instance: Omit<Instance, 'serviceId' | 'version'>;
  readonly service: Partial<ServiceContent>;
  readonly sinceMs: number;
}

/** With these keys in its metadata, an application can set fields that its layout lacks. */
const { name: _name, ...identity } = identityKeys;
const { model: _model, ...content } = contentKeys;
export const saidKeys = { ...identity, ...content } as const;
const ownKeys = new Set<string>(Object.values(saidKeys));
const nothingSaid = contentOf(
  serviceFrom(
    { domain: '', project: '', environment: '', app: '', name: '', version: '' },
    '',
    undefined,
    undefined,
  ),
);

/**
 * Returns the registration. Values under `saidKeys` take precedence over the layout's own fields.
 */
export function nativeFrom({ key: base, instance, service, sinceMs }: Draft): Native {
  const said = instance.properties;
  const key: ServiceKey = {
    name: base.name,
    app: said[saidKeys.app] ?? base.app,
    version: said[saidKeys.version] ?? base.version,
    environment: said[saidKeys.environment] ?? base.environment,
    domain: said[saidKeys.domain] ?? base.domain,
    project: said[saidKeys.project] ?? base.project,
  };
  const serviceId = serviceIdOf(key);
  const text = said[saidKeys.service];
  return {
    key,
    speaks: text !== undefined,
    sinceMs,
    instance: {
      ...instance,
      serviceId,
      endpoints: listIn(said[saidKeys.endpoints]) ?? instance.endpoints,
      hostName: said[saidKeys.hostName] ?? instance.hostName,
      status: statusSaid(said[saidKeys.status], instance.status),
      properties: withoutSaid(said),
      healthCheck: healthFrom(said[saidKeys.health]) ?? instance.healthCheck,
      dataCenterInfo: dataCenterFrom(said[saidKeys.dataCenter]) ?? instance.dataCenterInfo,
      version: key.version,
    },
    service:
      text === undefined
        ? { ...nothingSaid, ...service }
        : contentOf(serviceFrom(key, serviceId, text, undefined)),
  };
}

function contentOf(service: Service): ServiceContent {
  return Object.fromEntries(
    serviceContentFields.map((field) => [field, service[field]]),
  ) as unknown as ServiceContent;
}

/** Returns the more exact status if the layout only has DOWN for it. */
function statusSaid(said: string | undefined, status: Instance['status']): Instance['status'] {
  return said === 'OUTOFSERVICE' && status === 'DOWN' ? said : status;
}

function withoutSaid(properties: StringMap): StringMap {
  return Object.fromEntries(Object.entries(properties).filter(([key]) => !ownKeys.has(key)));
}
