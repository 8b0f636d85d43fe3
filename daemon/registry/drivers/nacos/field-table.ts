// How Nacos stores each field of the common model. registry/fields.md is generated from these rows, and the
// property tests check the codec against them.

import { serviceRowsOf, type FieldRows } from '../../codec/field-rows.ts';

export const instanceRows: FieldRows['instanceRows'] = [
  {
    field: 'serviceId',
    survival: 'registry',
    where:
      'namespace (project), group (app), service name and `sy-v`, `sy-e`, `sy-a`, `sy-d`, `sy-p`, `sy-n`, those that differ from the defaults',
  },
  { field: 'instanceId', survival: 'exact', where: '`sy`' },
  {
    field: 'endpoints',
    survival: 'bounded',
    where: '`ip`, `port` and `secure`; the whole list in `sy-ep` where these say less',
  },
  { field: 'hostName', survival: 'bounded', where: '`sy-h` where it is not the address' },
  { field: 'status', survival: 'exact', where: '`enabled`; all but UP is disabled and `sy-s`' },
  {
    field: 'properties',
    survival: 'bounded',
    where:
      'metadata; the stamp is packed in `sy-from`; a key that the driver uses itself stands behind `sy-k:`',
  },
  {
    field: 'healthCheck',
    survival: 'filled',
    where:
      '`preserved.heart.beat.timeout` and `preserved.ip.delete.timeout` are the lease; the rest in `sy-l`; none is 30 s × 4',
  },
  { field: 'dataCenterInfo', survival: 'bounded', where: '`sy-dc`' },
  { field: 'version', survival: 'registry', where: 'of the service' },
];

export const serviceRows = serviceRowsOf({ survival: 'room', where: '`sy-svc` of each copy' });
