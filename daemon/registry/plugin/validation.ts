// Checks everything that arrives from a driver's thread. A single invalid value invalidates the whole message.

import * as z from 'zod';
import type { Instance, Service } from '../../model/service.ts';
import type { RegistryCondition, RegistryFacts, WriteFailure } from '../driver.ts';
import { nameScopes } from './consumer-rules.ts';
import { driverApi, type DriverDescription } from './definition.ts';

const maxStringLength = 65_536;
const text = z.string().max(maxStringLength);
const word = z.string().min(1).max(512);
const count = z.number().nonnegative();
const stringMap = z.record(z.string().max(4_096), text);

const serviceRef = { domain: word, project: word, serviceId: word };
const proof = z.enum(['tombstone', 'absence']);

/** Accepts missing fields for `undefined`, because JSON omits them. */
const service = z.object({
  ...serviceRef,
  environment: text,
  app: text,
  name: word,
  version: text,
  alias: text,
  description: text,
  level: text,
  status: text,
  registerBy: text,
  framework: z.object({ name: text, version: text }).optional(),
  properties: stringMap,
  tags: stringMap,
  schemas: z
    .array(
      z.object({
        id: text,
        summary: text,
        text: z
          .string()
          .max(16 * 1024 * 1024)
          .optional(),
      }),
    )
    .max(10_000),
  paths: z.array(z.object({ path: text, property: stringMap })).max(10_000),
}) as unknown as z.ZodType<Service>;

const instance = z.object({
  serviceId: word,
  instanceId: word,
  endpoints: z.array(text).max(1_000),
  hostName: text,
  status: z.enum(['UP', 'DOWN', 'STARTING', 'OUTOFSERVICE', 'TESTING']),
  properties: stringMap,
  healthCheck: z
    .object({
      mode: z.enum(['push', 'pull']),
      port: count,
      interval: count,
      times: count,
      url: text,
    })
    .optional(),
  dataCenterInfo: z.object({ name: text, region: text, availableZone: text }).optional(),
  version: text,
}) as unknown as z.ZodType<Instance>;

const condition: z.ZodType<RegistryCondition> = z.union([
  z.object({ state: z.literal('answering') }),
  z.object({
    state: z.literal('unknown'),
    reason: z.enum([
      'starting',
      'unreachable',
      'refused-rights',
      'server-error',
      'bad-answer',
      'waiting-for-owners',
      'suspicious-loss',
      'differing-nodes',
      'driver-fault',
    ]),
    detail: text,
    missing: z
      .object({
        instances: count.optional(),
        services: count.optional(),
        untilMs: count.optional(),
      })
      .optional(),
  }),
]);

const facts = z.object({
  kind: text,
  address: text,
  version: text,
  identity: text.optional(),
  findings: stringMap,
  roundMs: count.optional(),
  intervalMs: count.optional(),
  // A figure that is only shown is no reason to restart the driver.
  readLoad: z
    .object({ share: count, delayMs: count, capped: z.boolean() })
    .optional()
    .catch(undefined),
}) as unknown as z.ZodType<RegistryFacts>;

const failure: z.ZodType<WriteFailure> = z.union([
  z.object({
    code: z.enum([
      'unreachable',
      'server-error',
      'timeout',
      'quota',
      'rights',
      'policy',
      'service-gone',
    ]),
    retry: z.literal(true),
    detail: text,
  }),
  z.object({
    code: z.enum(['too-large', 'invalid', 'conflict', 'not-ours', 'fenced']),
    retry: z.literal(false),
    detail: text,
  }),
]);

const ref = z.object({ ...serviceRef, instanceId: word });

/** The result of each successful call. */
const resultShapes = {
  ensureService: z.object({ serviceId: word, created: z.boolean(), ours: z.boolean() }),
  updateService: z.undefined(),
  releaseService: z.undefined(),
  removeService: z.undefined(),
  putInstance: z.undefined(),
  removeInstance: z.undefined(),
  renew: z.object({ missing: z.array(ref) }),
  readInstance: instance.optional(),
} as const;

export type CallName = keyof typeof resultShapes;

export function writeResultShape(call: CallName): z.ZodType {
  return z.union([
    z.object({ ok: z.literal(true), value: resultShapes[call] }),
    z.object({ ok: z.literal(false), failure }),
  ]);
}

/** Part of a change, which is complete with its last frame. */
const frame = z.object({
  type: z.literal('frame'),
  /** Number of the change, from 0. The first one contains everything. */
  change: z.int().nonnegative(),
  last: z.boolean(),
  services: z.array(service),
  instances: z.array(instance),
  removedInstances: z.array(z.object({ ...serviceRef, instanceId: word, proof })),
  removedServices: z.array(z.object({ ...serviceRef, proof })),
  seenAtMs: count,
  kept: z.boolean().optional(),
  doubted: z.array(text).optional(),
});

export type Frame = z.output<typeof frame>;

/** The messages of a driver's thread. */
export const messageShape = z.discriminatedUnion('type', [
  z.object({ type: z.literal('made') }),
  z.object({ type: z.literal('not-made'), stage: word, message: text }),
  frame,
  z.object({ type: z.literal('condition'), condition }),
  z.object({ type: z.literal('facts'), facts, witnesses: z.array(text).optional() }),
  z.object({ type: z.literal('result'), id: z.int(), result: z.unknown() }),
  z.object({ type: z.literal('threw'), id: z.int(), message: text }),
  z.object({ type: z.literal('pong'), id: z.int() }),
  z.object({ type: z.literal('stopped') }),
  z.object({
    type: z.literal('log'),
    level: z.enum(['debug', 'info', 'warn', 'error']),
    message: text,
  }),
]);

const localText = z.strictObject({ en: z.string().min(1).max(1_000), 'zh-CN': text.optional() });
const optionName = z.string().regex(/^[a-z][A-Za-z0-9]{0,63}$/);

const option = z.strictObject({
  type: z.enum(['text', 'number', 'whole-number', 'boolean', 'list']),
  about: localText,
  required: z.boolean().optional(),
  default: z.union([text, z.number(), z.boolean(), z.array(text).max(1_000)]).optional(),
  secret: z.boolean().optional(),
  file: z.boolean().optional(),
  words: z.array(word).min(1).max(64).optional(),
  minimum: z.number().optional(),
  maximum: z.number().optional(),
});

const description: z.ZodType<DriverDescription> = z.strictObject({
  api: z.int(),
  kind: z.string().regex(/^[a-z][a-z0-9-]{0,31}$/),
  title: localText,
  version: z.string().min(1).max(64),
  icon: z
    .string()
    .max(16_384)
    .regex(/^\s*<svg[\s>]/)
    .optional(),
  options: z.record(optionName, option),
  address: z.strictObject({ usual: text, path: z.boolean().optional() }).optional(),
  login: z.array(z.enum(['account', 'token', 'token-file'])).optional(),
  errors: z.record(z.string().regex(/^[a-z][a-z0-9-]{0,63}$/), localText),
  content: z.strictObject({
    drops: z.array(z.enum(['hostName', 'healthCheck', 'dataCenterInfo', 'properties'])).optional(),
    statuses: z
      .array(z.enum(['UP', 'DOWN', 'STARTING', 'OUTOFSERVICE', 'TESTING']))
      .min(1)
      .optional(),
    otherStatus: z.enum(['UP', 'DOWN', 'STARTING', 'OUTOFSERVICE', 'TESTING']).optional(),
    shortestIntervalSeconds: count.optional(),
  }),
  consumers: z
    .strictObject({
      address: z.enum(['endpoints', 'host-and-port']).optional(),
      scopes: z.array(z.enum(nameScopes)).optional(),
      ignoresCase: z.boolean().optional(),
      nameCharacters: z.string().max(256).optional(),
      maxNameLength: z.int().min(1).optional(),
    })
    .optional(),
  renewBatchSize: z.int().min(1).max(10_000),
});

/**
 * Checks the description of a driver, and throws an error that names the mistake. The version of the API comes first,
 * because other mistakes may follow from it.
 */
export function readDescription(value: unknown): DriverDescription {
  const api: unknown =
    typeof value === 'object' && value !== null && 'api' in value ? value.api : undefined;
  if (typeof api === 'number' && api !== driverApi) {
    throw new Error(
      `it was written for version ${api} of the driver API, this syncer speaks version ${driverApi}: ` +
        (api > driverApi ? 'update the syncer' : 'update the driver'),
    );
  }
  const parsed = description.safeParse(value);
  if (!parsed.success) throw new Error(`its definition is wrong: ${firstIssue(parsed.error)}`);
  const { statuses, otherStatus = 'DOWN' } = parsed.data.content;
  if (statuses !== undefined && !statuses.includes(otherStatus)) {
    throw new Error(
      `its definition is wrong: content.otherStatus is ${otherStatus}, which is not among content.statuses`,
    );
  }
  return parsed.data;
}

/** Returns the first mistake, with its path. */
export function firstIssue({ issues }: z.ZodError): string {
  const [issue] = issues;
  if (issue === undefined) return 'unknown';
  const place = issue.path.map(String).join('.');
  return place === '' ? issue.message : `${place}: ${issue.message}`;
}
