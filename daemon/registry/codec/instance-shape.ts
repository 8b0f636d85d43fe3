// The schema of a whole instance as JSON, for registries without fields for all of it.

import * as z from 'zod';

export const instanceShape = z.object({
  serviceId: z.string(),
  instanceId: z.string(),
  endpoints: z.array(z.string()),
  hostName: z.string(),
  status: z.enum(['UP', 'DOWN', 'STARTING', 'OUTOFSERVICE', 'TESTING']),
  properties: z.record(z.string(), z.string()),
  healthCheck: z
    .object({
      mode: z.enum(['push', 'pull']),
      port: z.number(),
      interval: z.number(),
      times: z.number(),
      url: z.string(),
    })
    .optional(),
  dataCenterInfo: z
    .object({ name: z.string(), region: z.string(), availableZone: z.string() })
    .optional(),
  version: z.string(),
});
