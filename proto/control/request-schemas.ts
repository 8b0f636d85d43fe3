// The parts from which requests.ts builds the bodies of the HTTP API.

import * as z from 'zod';
import { maxUses } from '../text/invite-code.ts';
import type { HeldSelection, ProbeAddressResponse } from '../gen/syncer/control/v1/control.ts';
import type { ProbeResult } from '../probes/result.ts';
import { parametersOf } from '../status/health.ts';

export const mapped = <Body, Request>(
  schema: z.ZodType<Body>,
  toRequest: (body: Body, version: string) => Request,
) => ({ schema, toRequest });
export const body = <Shape extends z.ZodRawShape>(shape: Shape) => ({
  schema: z.strictObject(shape),
});

export const name = z.string().max(1024);
export const rulesText = z.string().max(1_048_576);
export const empty = body({});
export const page = z.strictObject({
  offset: z.int().min(0),
  limit: z.int().min(1).max(10_000),
  sortBy: name,
  descending: z.boolean(),
});
export const backTo = z.enum(['previous', 'running']).optional();
export const changes = z
  .array(z.strictObject({ key: name, valueJson: z.string().max(65_536).optional() }))
  .max(1000);
export const sharing = z.strictObject({
  direction: z.enum(['export', 'import']),
  site: name,
  share: z.boolean(),
  name,
  app: name.optional(),
  environment: name.optional(),
  version: name.optional(),
});
export const callsChange = z.strictObject({
  action: z.enum(['request', 'cancel', 'allow', 'revoke']),
  site: name,
  services: z.array(name).max(1000),
  serve: z.array(name).max(1000),
  all: z.boolean().optional(),
});
export const heldPage = {
  cluster: name,
  text: name,
  offset: page.shape.offset,
  limit: page.shape.limit,
};
export const flag = z.boolean().optional();

export const selection = z.union([
  z.strictObject({ ids: z.array(name).max(100_000) }),
  z.strictObject({ cluster: name }),
  z.strictObject({ all: z.literal(true) }),
  z.strictObject({
    group: z.strictObject({
      cluster: name,
      originServiceIds: z.array(name).max(100_000),
      heldUntilMs: z.number(),
    }),
  }),
]);

export function selectionMessage(selected: z.infer<typeof selection>): HeldSelection {
  if ('ids' in selected) return { which: { $case: 'ids', ids: { ids: selected.ids } } };
  if ('cluster' in selected) return { which: { $case: 'cluster', cluster: selected.cluster } };
  if ('group' in selected) return { which: { $case: 'group', group: selected.group } };
  return { which: { $case: 'all', all: true } };
}

export const probe = (kind: string) => ({
  ...mapped(z.strictObject({ address: name }), ({ address }) => ({ kind, address })),
  toResponse: ({ detail, ...found }: ProbeAddressResponse): ProbeResult => ({
    ...found,
    detail: parametersOf(detail, String, 0) as ProbeResult['detail'],
  }),
});

export const endMove = { dryRun: z.boolean(), force: z.boolean() };
export const except = z.array(name).max(1000).optional();

export const invitation = z.strictObject({
  forMs: z.number().positive().optional(),
  addresses: z.array(name).max(8).optional(),
});

export const siteInvitation = invitation.extend({
  uses: z.int().min(1).max(maxUses).optional(),
  limited: z.boolean().optional(),
  replacement: z.string().max(2_000).optional(),
});

export function withAddresses<Given extends z.output<typeof invitation>>(given: Given) {
  return { ...given, addresses: given.addresses ?? [] };
}

export const signed = z.strictObject({
  manifest: z.string().max(4_194_304),
  signatures: z.array(z.strictObject({ key: name, signature: name })).max(100),
});

export const pieces = mapped(
  z.strictObject({
    pieces: z
      .array(z.strictObject({ sha256: name, offset: z.uint32(), data: z.string().max(2_097_152) }))
      .max(1000),
  }),
  (given) => ({
    pieces: given.pieces.map((piece) => ({ ...piece, data: Buffer.from(piece.data, 'base64') })),
  }),
);
