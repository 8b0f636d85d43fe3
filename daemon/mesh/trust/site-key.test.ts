import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { makeSiteKey } from './site-key.ts';

it('is valid on a machine whose clock has started in 1970', () => {
  const key = makeSiteKey();
  const starts = [key.root, key.issue(0).chain].map((one) =>
    new X509Certificate(one).validFromDate.toJSON(),
  );
  expect(starts).toEqual(['1970-01-01T00:00:00.000Z', '1969-12-31T00:00:00.000Z']);
});
