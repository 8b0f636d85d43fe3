// How a ServiceCenter stores each field of the common model. The model is based on this registry,
// so most fields have the same name there.

import { serviceContentFields, type Instance, type Service } from '../../../model/service.ts';
import type { FieldRow } from '../../codec/field-rows.ts';

const asNamed = { survival: 'exact', where: 'its own field' } as const;

export const instanceRows: readonly FieldRow<keyof Instance>[] = [
  { field: 'serviceId', survival: 'registry', where: 'the id of its service' },
  ...(['instanceId', 'endpoints', 'hostName', 'status'] as const).map((field) => ({
    field,
    ...asNamed,
  })),
  {
    field: 'properties',
    survival: 'exact',
    where: 'its own field; an instance takes 1.5 MB in all',
  },
  { field: 'healthCheck', survival: 'filled', where: 'its own field; none is 30 s × 4' },
  { field: 'dataCenterInfo', ...asNamed },
  { field: 'version', survival: 'registry', where: 'of the service' },
];

export const serviceRows: readonly FieldRow<keyof Service>[] = [
  { field: 'domain', survival: 'exact', where: 'the path of the call, with the project' },
  { field: 'project', survival: 'exact', where: 'the path of the call, with the domain' },
  ...(['environment', 'app', 'name', 'version'] as const).map((field) => ({ field, ...asNamed })),
  { field: 'serviceId', survival: 'registry', where: 'made by the server' },
  ...serviceContentFields.map((field) => ({ field, ...asNamed })),
];
