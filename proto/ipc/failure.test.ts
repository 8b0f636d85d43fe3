import { expect, it } from 'vitest';
import * as z from 'zod';
import { parseRequest } from './failure.ts';

const schema = z.object({ name: z.string().max(8), limit: z.number().min(1).optional() });

it.each([
  [{ name: 'x'.repeat(9) }, 'why.name has a length of 9, but at most 8 is allowed.'],
  [{ name: 'x', limit: 0 }, 'why.limit cannot be 0.'],
  [{ name: 'x', limit: 'secret' }, 'why.limit cannot be this text.'],
  [{}, 'why.name cannot be missing.'],
  [null, 'why cannot be missing.'],
])('describes the part of a request that is wrong: %j', (request, text) => {
  expect(() => parseRequest('why', schema, request)).toThrow(text);
});
