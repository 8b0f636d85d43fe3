// The corpus of rules records what the releases really decided.

import { describe, expect, it } from 'vitest';
import { levels } from '../../../proto/compatibility.ts';
import { cases, decide, recorded, type Deciding } from '../../compatibility/corpus.ts';
import {
  releasedFolder,
  releasedMissing,
  second,
  withClosedPools,
} from '../../support/released-program.ts';

describe.each([
  ['0.1.0', withClosedPools, 'sync'],
  ['0.2.0', second, 'sync/rules'],
] as const)('the source of %s', (level, commit, path) => {
  it('decides as the corpus says', async ({ skip }) => {
    const missing = releasedMissing(commit);
    if (missing !== undefined) skip(missing);
    releasedFolder('proto', commit);
    const folder = `${releasedFolder('daemon', commit)}/${path}`;
    const modules = (await Promise.all([
      import(`${folder}/rules.ts`),
      import(`${folder}/rewrites.ts`),
    ])) as object[];
    const code = Object.assign({}, ...modules) as Deciding;
    const byName = (result: (one: (typeof cases)[number]) => unknown) =>
      cases.map((one) => [one.name, result(one)]);
    expect(byName((one) => decide(one, level, code))).toEqual(
      byName((one) => recorded(one, level, levels)),
    );
  });
});
