// How Kubernetes stores each field of the common model.

import { serviceRowsOf, type FieldRows } from '../../codec/field-rows.ts';

const annotation = 'the annotation `servicecenter-syncer/instance` of its slice';

export const instanceRows: FieldRows['instanceRows'] = [
  {
    field: 'serviceId',
    survival: 'registry',
    where:
      'namespace and name of the Service, and the annotations `app`, `service`, `version`, `environment`, `domain`, `project`, those that differ from the defaults',
  },
  { field: 'instanceId', survival: 'exact', where: annotation },
  {
    field: 'endpoints',
    survival: 'exact',
    where: `address and ports of its slice; the whole list in ${annotation}`,
  },
  { field: 'hostName', survival: 'exact', where: annotation },
  {
    field: 'status',
    survival: 'exact',
    where: `UP: ready; all else: not ready, and ${annotation}`,
  },
  { field: 'properties', survival: 'exact', where: annotation },
  { field: 'healthCheck', survival: 'exact', where: annotation },
  { field: 'dataCenterInfo', survival: 'exact', where: `${annotation}; of a pod its \`zone\`` },
  { field: 'version', survival: 'registry', where: 'of the service' },
];

export const serviceRows = serviceRowsOf(
  { survival: 'bounded', where: 'the annotation `servicecenter-syncer/content` of each copy' },
  undefined,
  'place and identity',
);
