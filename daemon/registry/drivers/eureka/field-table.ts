// How Eureka stores each field of the common model. registry/fields.md is printed from these rows, and the property
// tests check the codec against it.

import { serviceRowsOf, type FieldRows } from '../../codec/field-rows.ts';

export const instanceRows: FieldRows['instanceRows'] = [
  {
    field: 'serviceId',
    survival: 'registry',
    where:
      'application and `syncer-app`, `syncer-service`, `syncer-version`, `syncer-environment`, `syncer-domain`, `syncer-project`, those that differ from the defaults',
  },
  { field: 'instanceId', survival: 'exact', where: '`instanceId`; refused with `/` or `\\`' },
  {
    field: 'endpoints',
    survival: 'exact',
    where:
      '`ipAddr`, `hostName`, `port`, `securePort` (see “Addresses”); the whole list in `syncer-endpoints` where these say less',
  },
  {
    field: 'hostName',
    survival: 'exact',
    where: '`syncer-host` where `hostName`, which consumers call, is another',
  },
  {
    field: 'status',
    survival: 'exact',
    where: '`status`; TESTING, and UP with nothing to call, are OUT_OF_SERVICE and `syncer-status`',
  },
  {
    field: 'properties',
    survival: 'exact',
    where: '`metadata`; a key that the driver uses itself stands behind `syncer-kept.`',
  },
  {
    field: 'healthCheck',
    survival: 'filled',
    where: '`leaseInfo.durationInSecs` is the lease; the rest in `syncer-health`; none is 30 s × 4',
  },
  { field: 'dataCenterInfo', survival: 'exact', where: '`syncer-data-center`' },
  { field: 'version', survival: 'registry', where: 'of the service' },
];

export const serviceRows = serviceRowsOf({
  survival: 'bounded',
  where: '`syncer-service-content` of each copy',
});
