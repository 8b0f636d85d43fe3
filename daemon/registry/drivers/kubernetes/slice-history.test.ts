import { expect, it } from 'vitest';
import { historyMarker } from '../../informer/since-last-run.ts';
import { rejectionIn } from './client.ts';
import { confirmedHistory, SliceHistory } from './slice-history.ts';

const slice = (resourceVersion: string, uid = 'u1') => ({
  metadata: { namespace: 'shop', name: 'orders', uid, resourceVersion },
});
const listing = (...items: object[]) => ({ ok: true, value: { items } }) as const;

it.each([
  ['still has the last write', listing(slice('20')), true],
  ['was restored to an older state of the slice', listing(slice('10')), false],
  ['was restored to before the slice', listing(), false],
  ['has given that version to a new slice', listing(slice('20', 'u2')), false],
  ['was restored with raised versions', { ok: false, error: rejectionIn(410, '') } as const, false],
])('judges a store that %s', async (_name, answer, isContinued) => {
  const history = new SliceHistory();
  for (const version of ['20', '10']) history.saw(slice(version));
  const memory = { known: 1, witnesses: [historyMarker(history.latest!)] };
  expect(await confirmedHistory({ probe: async () => answer }, memory)).toEqual(
    isContinued ? history.latest : undefined,
  );
});
