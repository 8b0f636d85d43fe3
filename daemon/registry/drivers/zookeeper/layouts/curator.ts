// The format of Curator's service discovery. Spring Cloud, java-chassis and Dubbo 3 share it, each
// with its own class of payload. A reader that finds another class in a service ignores the whole
// service.

import * as z from 'zod';

const port = z.number().int().nullish();
const shape = z.object({
  name: z.string(),
  id: z.string(),
  address: z.string().nullish(),
  port,
  sslPort: port,
  payload: z.looseObject({ '@class': z.string() }).nullish(),
  registrationTimeUTC: z.number().nullish(),
  enabled: z.unknown().optional(),
  uriSpec: z
    .object({ parts: z.array(z.object({ value: z.string() })) })
    .nullish()
    .catch(undefined),
});

export type CuratorInstance = z.output<typeof shape>;

/** Returns `undefined` if the node has another format. */
export function readCurator(data: Buffer): CuratorInstance | undefined {
  try {
    const read = shape.safeParse(JSON.parse(data.toString()));
    return read.success ? read.data : undefined;
  } catch {
    // Not JSON, so from another kind of application.
    return undefined;
  }
}

export interface CuratorDraft {
  readonly name: string;
  readonly id: string;
  readonly address: string;
  readonly port: number | null;
  readonly sslPort: number | null;
  readonly payload: { readonly '@class': string } & Readonly<Record<string, unknown>>;
  readonly uriSpec: unknown;
}

/** Returns the node's data with every field, because readers of some versions require them. */
export function writeCurator(draft: CuratorDraft): string {
  const { name, id, address, port: plain, sslPort, payload, uriSpec } = draft;
  // A real time would make equal copies differ.
  return JSON.stringify({
    name,
    id,
    address,
    port: plain,
    sslPort,
    payload,
    registrationTimeUTC: 0,
    serviceType: 'DYNAMIC',
    uriSpec,
  });
}
