// Generates the tables of fields.md: what each field of the common model means, and where each kind of registry stores
// it. Tests compare the rows with the codecs.

import type { Instance, Service } from '../../model/service.ts';
import type { FieldRow, FieldRows, Survival } from '../codec/field-rows.ts';
import * as consul from '../drivers/consul/field-table.ts';
import * as eureka from '../drivers/eureka/field-table.ts';
import * as kubernetes from '../drivers/kubernetes/field-table.ts';
import * as nacos from '../drivers/nacos/field-table.ts';
import * as servicecenter from '../drivers/servicecenter/field-table.ts';
import * as zookeeper from '../drivers/zookeeper/field-table.ts';

interface KindFields extends FieldRows {
  readonly title: string;
}

export const kindFields = {
  servicecenter: {
    title: 'ServiceCenter',
    instanceRows: servicecenter.instanceRows,
    serviceRows: servicecenter.serviceRows,
  },
  eureka: {
    title: 'Eureka',
    instanceRows: eureka.instanceRows,
    serviceRows: eureka.serviceRows,
  },
  consul: {
    title: 'Consul',
    instanceRows: consul.instanceRows,
    serviceRows: consul.serviceRows,
  },
  nacos: {
    title: 'Nacos',
    instanceRows: nacos.instanceRows,
    serviceRows: nacos.serviceRows,
  },
  kubernetes: {
    title: 'Kubernetes',
    instanceRows: kubernetes.instanceRows,
    serviceRows: kubernetes.serviceRows,
  },
  zookeeper: {
    title: 'ZooKeeper',
    instanceRows: zookeeper.instanceRows,
    serviceRows: zookeeper.serviceRows,
  },
} as const satisfies Readonly<Record<string, KindFields>>;
export type KindName = keyof typeof kindFields;
export const kindNames = Object.keys(kindFields) as readonly KindName[];

const instanceMeanings: Readonly<Record<keyof Instance, string>> = {
  serviceId: 'the service it belongs to, in its own registry',
  instanceId: 'its name, unique only within its service',
  endpoints: 'addresses with schemes, the plain and the secure ones, in order',
  hostName: 'the machine, for people',
  status: 'UP, DOWN, STARTING, OUTOFSERVICE or TESTING',
  properties: 'metadata, including the weights and VIPs of other kinds',
  healthCheck: 'its heartbeat or health check, which determines the length of its lease',
  dataCenterInfo: 'data centre, region and zone',
  version: 'the version of its service',
};

const serviceMeanings: Readonly<Record<Exclude<keyof Service, 'accessList'>, string>> = {
  domain: 'tenant',
  project: 'part of a tenant; a namespace',
  environment:
    'production, testing and so on; consumers only find services of their own environment',
  app: 'the application; a group of services',
  name: 'what consumers ask for',
  version: 'one to four numbers at a ServiceCenter',
  serviceId: 'the id in its own registry',
  alias: 'a second name',
  description: 'for people',
  level: 'FRONT, MIDDLE or BACK',
  status: 'UP or DOWN',
  registerBy: 'SDK, SIDECAR or PLATFORM',
  framework: 'what it was built with',
  properties: 'metadata',
  tags: 'set by operators',
  schemas: 'descriptions of its interfaces',
  paths: 'address prefixes that it serves',
};

const survivals: Readonly<Record<Survival, string>> = {
  exact: 'unchanged',
  filled: 'unchanged; a default if it was empty',
  bounded: 'unchanged within the limit, else lost',
  room: 'unchanged while there is room, else lost',
  registry: 'set by the registry',
};

/** Returns Markdown: the model, then one table for each kind. */
export function fieldsPage(): string {
  return [
    modelSection('An instance', instanceMeanings),
    modelSection('A service', serviceMeanings),
    ...kindNames.map((name) => kindSection(kindFields[name])),
  ].join('\n\n');
}

function modelSection(title: string, meanings: Readonly<Record<string, string>>): string {
  const rows = Object.entries(meanings).map(([field, text]) => `| \`${field}\` | ${text} |`);
  return [`## ${title}`, '', '| field | meaning |', '| --- | --- |', ...rows].join('\n');
}

function kindSection({ title, instanceRows, serviceRows }: KindFields): string {
  return [
    `## ${title}`,
    '',
    '| of | field | stored in | in a copy |',
    '| --- | --- | --- | --- |',
    ...tableRows('instance', instanceRows),
    ...tableRows('service', serviceRows),
  ].join('\n');
}

/** Fields with the same place and survival share a row. */
function tableRows(of: string, rows: readonly FieldRow[]): readonly string[] {
  const groups = Map.groupBy(rows, ({ where, survival }) => `${where} | ${survivals[survival]}`);
  return [...groups].map(([cells, group]) => {
    const fields = group.map(({ field }) => `\`${field}\``).join(', ');
    return `| ${of} | ${fields} | ${cells} |`;
  });
}
