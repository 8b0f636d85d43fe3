// What worked at a site before a trial (upgrade/health.ts). One version writes it and another reads it, so fields are only added.

import * as z from 'zod';

export const healthSchema = z.lazy(() =>
  z.object({
    readsRegistry: z.boolean(),
    /** Missing if it was not tried. */
    writesRegistry: z.boolean().optional(),
    hasManager: z.boolean().optional(),
    oneMayFail: z.boolean(),
    importsFrom: z.array(z.string()),
    exportsTo: z.array(z.string()),
    /** The sites that nobody can dial, and that connect to this one. */
    edges: z.array(z.string()).optional(),
    errors: z.array(z.string()),
  }),
);
export type Health = z.infer<typeof healthSchema>;
