// The common model field by field: what each means, where each kind of registry keeps it, and what becomes
// of it between any two kinds. The page registry/fields.md is made of this; tests hold both to the codecs.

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
  instanceId: 'what it is called; unique in its service alone',
  endpoints: 'addresses with schemes, the plain and the secure ones, in order',
  hostName: 'the machine, for people',
  status: 'UP, DOWN, STARTING, OUTOFSERVICE or TESTING',
  properties: 'what the application says of itself; weights and VIPs of other kinds are among them',
  healthCheck: 'how it shows that it lives, and with that the length of its lease',
  dataCenterInfo: 'data centre, region and zone',
  version: 'the version of its service, once more',
};

const serviceMeanings: Readonly<Record<keyof Service, string>> = {
  domain: 'tenant',
  project: 'part of a tenant; a namespace',
  environment: 'production, testing and so on; a consumer finds those of its own',
  app: 'what belongs together; a group',
  name: 'what consumers ask for',
  version: 'one to four numbers at a ServiceCenter',
  serviceId: 'the id in its own registry',
  alias: 'a second name',
  description: 'for people',
  level: 'FRONT, MIDDLE or BACK',
  status: 'UP or DOWN',
  registerBy: 'SDK, SIDECAR or PLATFORM',
  framework: 'what it was built with',
  properties: 'what it says of itself',
  tags: 'set by operators',
  schemas: 'descriptions of its interfaces',
  paths: 'address prefixes that it serves',
};

const outcomes: Readonly<Record<Survival, string>> = {
  exact: 'as it was',
  filled: 'as it was; a default where nothing was said',
  bounded: 'as it was while it fits; lost beyond',
  room: 'as it was while there is room; lost beyond',
  registry: "the registry's own",
};

/** Returns the page as Markdown: the model, then a table for each pair of kinds. */
export function fieldsPage(): string {
  const pairs = kindNames.flatMap((left, at) =>
    kindNames.slice(at + 1).map((right) => pairSection(left, right)),
  );
  return [modelSection('An instance', instanceMeanings), modelSection('A service', serviceMeanings)]
    .concat(pairs)
    .join('\n\n');
}

function modelSection(title: string, meanings: Readonly<Record<string, string>>): string {
  const rows = Object.entries(meanings).map(([field, text]) => `| \`${field}\` | ${text} |`);
  return [`## ${title}`, '', '| field | means |', '| --- | --- |', ...rows].join('\n');
}

function pairSection(left: KindName, right: KindName): string {
  const [one, other] = [kindFields[left], kindFields[right]];
  const rows = [
    ...pairRows('instance', one.instanceRows, other.instanceRows),
    ...pairRows('service', one.serviceRows, other.serviceRows),
  ];
  return [
    `## ${one.title} and ${other.title}`,
    '',
    `| of | field | at a ${one.title} | at a ${other.title} | copied to a ${other.title} | copied to a ${one.title} |`,
    '| --- | --- | --- | --- | --- | --- |',
    ...rows,
  ].join('\n');
}

/** One row for each field; neighbours of which the same is said share one. */
function pairRows(
  of: string,
  one: readonly FieldRow[],
  other: readonly FieldRow[],
): readonly string[] {
  const fieldsBySaid = new Map<string, string[]>();
  for (const { field, where, survival } of one) {
    const there = other.find((row) => row.field === field);
    if (there === undefined) throw new Error(`no row for ${of} ${field}`);
    const cells = [where, there.where, outcomes[there.survival], outcomes[survival]];
    const said = cells.join(' | ');
    fieldsBySaid.set(said, [...(fieldsBySaid.get(said) ?? []), `\`${field}\``]);
  }
  return [...fieldsBySaid].map(([said, fields]) => `| ${of} | ${fields.join(', ')} | ${said} |`);
}
