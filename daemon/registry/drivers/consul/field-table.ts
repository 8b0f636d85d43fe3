// How Consul stores each field of the common model. The property tests check the codec against these rows.

import { serviceRowsOf, type FieldRows } from '../../codec/field-rows.ts';

export const instanceRows: FieldRows['instanceRows'] = [
  {
    field: 'serviceId',
    survival: 'registry',
    where:
      'the name, and `syncer-app`, `syncer-service`, `syncer-version`, `syncer-environment`, `syncer-domain`, `syncer-project`, those that differ from the defaults',
  },
  { field: 'instanceId', survival: 'exact', where: 'the entry’s ID, `<service id>/<instance id>`' },
  {
    field: 'endpoints',
    survival: 'exact',
    where:
      '`Address`, `Port` and `secure` of the first HTTP endpoint; the whole list in `syncer-endpoints` where these say less',
  },
  { field: 'hostName', survival: 'exact', where: '`syncer-host`' },
  {
    field: 'status',
    survival: 'exact',
    where:
      'UP: no check, or a passing one for fabio; all else, and UP with nothing to call: a critical check and `syncer-status`',
  },
  {
    field: 'properties',
    survival: 'exact',
    where:
      '`Meta`; what no pair can hold, together in `syncer-more`; `consul-tags`, `consul-weights` and `consul-addresses` also as `Tags`, `Weights` and `TaggedAddresses`',
  },
  {
    field: 'healthCheck',
    survival: 'filled',
    where: '`syncer-health`; none is 30 s × 4',
  },
  { field: 'dataCenterInfo', survival: 'exact', where: '`syncer-data-center`' },
  { field: 'version', survival: 'registry', where: 'of the service' },
];

export const serviceRows = serviceRowsOf({
  survival: 'bounded',
  where: '`syncer-service-content` of each copy',
});
