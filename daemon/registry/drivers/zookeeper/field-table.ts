// How a copy in ZooKeeper stores each field of the common model.

import { serviceRowsOf, type FieldRows } from '../../codec/field-rows.ts';

const note = 'the syncer’s own note';

export const instanceRows: FieldRows['instanceRows'] = [
  { field: 'serviceId', survival: 'registry', where: 'written from the identity' },
  {
    field: 'instanceId',
    survival: 'exact',
    where: `${note}; for consumers \`syncer-copy-<id>\``,
  },
  {
    field: 'endpoints',
    survival: 'exact',
    where: `${note}; java-chassis: \`endpoints\`; Spring Cloud: \`address\`, \`port\`, \`sslPort\` of one; Dubbo: in the URL`,
  },
  { field: 'hostName', survival: 'exact', where: note },
  {
    field: 'status',
    survival: 'exact',
    where: `${note}; java-chassis: \`status\`; Spring Cloud: \`instance_status\`; Dubbo: \`enabled\``,
  },
  {
    field: 'properties',
    survival: 'exact',
    where: `${note}; java-chassis: \`properties\`; Spring Cloud: \`metadata\`; Dubbo: parameters of the URL`,
  },
  { field: 'healthCheck', survival: 'exact', where: note },
  {
    field: 'dataCenterInfo',
    survival: 'exact',
    where: `${note}; java-chassis: \`dataCenterInfo\``,
  },
  { field: 'version', survival: 'registry', where: 'of the service' },
];

export const serviceRows = serviceRowsOf({ survival: 'exact', where: note }, note);
