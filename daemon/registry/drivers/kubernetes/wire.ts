// The fields of Kubernetes objects that we need. All others are dropped when an object is received.

import * as z from 'zod';
import type { StringMap } from '../../../model/service.ts';
import { mapKeys } from '../../../model/string-map.ts';

const stringMap = z
  .record(z.string(), z.string())
  .nullish()
  .transform((map) => map ?? {});
const list = <Item extends z.ZodType>(item: Item) =>
  z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);

/**
 * Prefix of our annotations, on objects that we create, and on those of applications that describe
 * themselves.
 */
export const prefix = 'servicecenter-syncer/';
/** Prefix of the annotations of consul-k8s' catalog sync. They keep their whole key. */
export const consulPrefix = 'consul.hashicorp.com/service-';

const metadata = z.object({
  name: z.string(),
  namespace: z.string().prefault(''),
  uid: z.string().prefault(''),
  resourceVersion: z.string().prefault(''),
  labels: stringMap,
  // Drop other annotations, because they may be long and we do not use them.
  annotations: stringMap.transform((all) =>
    mapKeys(all, (key) => {
      if (key.startsWith(prefix)) return key.slice(prefix.length);
      // Spring Cloud Kubernetes reads `secured`.
      return key.startsWith(consulPrefix) || key === 'secured' ? key : undefined;
    }),
  ),
});

export const lastAppliedKey = 'kubectl.kubernetes.io/last-applied-configuration';

/** A set of fields, as the server records it for each writer: `{ 'f:spec': { 'f:ports': {} } }`. */
export interface FieldSet {
  readonly [field: string]: FieldSet;
}
export interface ManagedFields {
  readonly manager?: string;
  readonly operation?: string;
  readonly fieldsV1?: FieldSet;
}
/** The metadata of an object as the server has it. */
export interface RawMetadata {
  readonly name: string;
  readonly namespace: string;
  readonly uid?: string;
  readonly resourceVersion?: string | undefined;
  readonly labels?: StringMap;
  readonly annotations?: StringMap;
  readonly managedFields?: readonly ManagedFields[];
}
export interface Writer {
  readonly name: string;
  /** Whether it uses server-side apply. */
  readonly isApply: boolean;
  /** The fields of the spec that it has set, or `subsets` of `Endpoints`. */
  readonly fields: readonly string[];
}
/** Who has written an object. */
export interface History {
  readonly lastApplied: string | undefined;
  readonly writers: readonly Writer[];
}

export function historyOf({ annotations, managedFields = [] }: RawMetadata): History {
  return { lastApplied: annotations?.[lastAppliedKey], writers: managedFields.map(writerOf) };
}

export function writerOf({ manager: name = '', operation, fieldsV1 = {} }: ManagedFields): Writer {
  const fields = Object.keys(fieldsV1['f:spec'] ?? {}).map((field) => field.slice('f:'.length));
  return {
    name,
    isApply: operation === 'Apply',
    fields: 'f:subsets' in fieldsV1 ? ['subsets'] : fields,
  };
}

/** The history is only kept for Services with our label. */
const serviceMetadata = z.preprocess(
  (raw: RawMetadata | null | undefined) => {
    if (raw?.labels?.[manager] === owner) return { ...raw, history: historyOf(raw) };
    const isAnnotated = Object.keys(raw?.annotations ?? {}).some(isForConsumers);
    return isAnnotated ? { ...raw, isAnnotated } : raw;
  },
  metadata.extend({ history: z.custom<History>().optional(), isAnnotated: z.boolean().optional() }),
);

/**
 * Whether consumers may miss a label or an annotation. Spring Cloud Kubernetes offers both as metadata. Other keys with a
 * slash belong to tools, and a Service of ours gets the two that choose the port.
 */
export function isForConsumers(key: string): boolean {
  if (key.startsWith('service.kubernetes.io/topology-')) return true;
  return !key.includes('/') && key !== 'secured' && key !== 'primary-port-name';
}

const servicePort = z.object({
  name: z.string().prefault(''),
  port: z.number(),
  protocol: z.string().prefault('TCP'),
  appProtocol: z.string().optional(),
  targetPort: z.union([z.number(), z.string()]).optional(),
  nodePort: z.number().optional(),
});

export const serviceShape = z.object({
  metadata: serviceMetadata,
  spec: z.object({
    type: z.string().prefault('ClusterIP'),
    clusterIP: z.string().optional(),
    /** `IPv4`, `IPv6` or both. The first one is that of its main address. */
    ipFamilies: list(z.string()),
    sessionAffinity: z.string().optional(),
    sessionAffinityConfig: z
      .object({ clientIP: z.object({ timeoutSeconds: z.number().optional() }).optional() })
      .optional(),
    trafficDistribution: z.string().optional(),
    internalTrafficPolicy: z.string().optional(),
    selector: stringMap,
    ports: list(servicePort),
    externalIPs: list(z.string()),
  }),
  status: z
    .object({
      loadBalancer: z
        .object({
          ingress: list(z.object({ ip: z.string().optional(), hostname: z.string().optional() })),
        })
        .prefault({}),
    })
    .prefault({}),
});

const slicePort = z.object({
  name: z.string().nullish(),
  port: z.number().nullish(),
  protocol: z.string().nullish(),
  appProtocol: z.string().nullish(),
});

export const sliceShape = z.object({
  metadata,
  addressType: z.string(),
  ports: list(slicePort),
  endpoints: list(
    z.object({
      addresses: z.array(z.string()),
      conditions: z
        .object({
          ready: z.boolean().nullish(),
          serving: z.boolean().nullish(),
          terminating: z.boolean().nullish(),
        })
        .prefault({}),
      hostname: z.string().nullish(),
      nodeName: z.string().nullish(),
      zone: z.string().nullish(),
      /** Only their presence matters. */
      hints: z.object({}).nullish(),
      targetRef: z.object({ kind: z.string().optional(), name: z.string().optional() }).nullish(),
    }),
  ),
});

export const nodeShape = z.object({
  metadata,
  status: z
    .object({ addresses: list(z.object({ type: z.string(), address: z.string() })) })
    .prefault({}),
});

const backendPort = z.object({ name: z.string().optional(), number: z.number().optional() });
const backend = z
  .object({ service: z.object({ name: z.string(), port: backendPort.optional() }).optional() })
  .nullish()
  .transform((one) => one?.service);
export const ingressShape = z.object({
  metadata,
  spec: z.object({
    defaultBackend: backend,
    tls: list(z.object({ hosts: list(z.string()) })),
    rules: list(
      z.object({
        host: z.string().prefault(''),
        http: z
          .object({ paths: list(z.object({ path: z.string().prefault('/'), backend })) })
          .nullish(),
      }),
    ),
  }),
});

/**
 * Part of the Multi-Cluster Services API. It offers the Service with the same name to other
 * clusters.
 */
export const serviceExportShape = z.object({ metadata });

export type ServiceExportObject = z.output<typeof serviceExportShape>;
export type ServiceObject = z.output<typeof serviceShape> & {
  /** What consul-annotations.ts has read, and no annotation of ours can say. */
  readonly consul?: {
    /** Of the service. */
    readonly tags: StringMap;
    /** A name or a number. Empty for all ports. */
    readonly port: string;
    readonly properties: StringMap;
    /** Only for load balancers and external IPs, as in consul-k8s. */
    readonly balancerProperties: StringMap;
  };
};
export type ServicePort = z.output<typeof servicePort>;
export type SliceObject = z.output<typeof sliceShape>;
export type SliceEndpoint = SliceObject['endpoints'][number];
export type NodeObject = z.output<typeof nodeShape>;
export type IngressObject = z.output<typeof ingressShape>;

/** Marks all objects that a syncer created, whichever site it belongs to. */
export const owner = 'servicecenter-syncer';
/** The site whose syncer wrote a copy. */
export const siteLabel = `${prefix}site`;
export const serviceLabel = 'kubernetes.io/service-name';
/** The Multi-Cluster Services API finds the slices of a ServiceImport by these labels. */
export const importLabel = 'multicluster.kubernetes.io/service-name';
export const sourceLabel = 'multicluster.kubernetes.io/source-cluster';
export const sliceManager = 'endpointslice.kubernetes.io/managed-by';
/** The value of `sliceManager` for the slices of second-family.ts. */
export const secondFamilyManager = `${owner}-dual-stack`;
export const manager = 'app.kubernetes.io/managed-by';
/** Keeps Kubernetes from making slices of an `Endpoints` object. */
export const skipMirrorLabel = 'endpointslice.kubernetes.io/skip-mirror';

/** The labels and annotations that the options add to every object of ours. */
export interface Marks {
  readonly labels: StringMap;
  readonly annotations: StringMap;
}

export function withMarks<T extends Partial<Marks>>(given: T, marks: Marks): T & Marks {
  const labels = { ...marks.labels, ...given.labels };
  return { ...given, labels, annotations: { ...marks.annotations, ...given.annotations } };
}

/** Returns the key of an object: `namespace/name`. */
export function objectKey({
  namespace,
  name,
}: {
  readonly namespace: string;
  readonly name: string;
}): string {
  return `${namespace}/${name}`;
}
