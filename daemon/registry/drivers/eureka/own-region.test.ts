import { expect, it } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { createOwnRegion } from './own-region.ts';
import { decodeListing, type Listing } from './wire.ts';

function listing(...ids: readonly string[]): Listing {
  const instance = ids.map((hostName) => ({ app: 'ORDERS', hostName, status: 'UP' }));
  const hash = ids.length === 0 ? '' : `UP_${ids.length}_`;
  return decodeListing({ applications: { apps__hashcode: hash, application: [{ instance }] } });
}

/** Returns what two servers at one address list, the second of which may only be starting. */
function site() {
  const lists = { whole: listing('a', 'b', 'c'), region: listing('a', 'b', 'c') };
  const clock = new VirtualClock();
  const own = createOwnRegion(
    {
      all: (onlyOwn) =>
        Promise.resolve({ ok: true, value: onlyOwn === true ? lists.region : lists.whole }),
      delta: () => Promise.resolve({ ok: true, value: lists.region }),
    },
    45_000,
    clock,
    silentLogger,
  );
  return { lists, clock, own };
}

it('does not take applications for those of another region because a starting server at the same address lacks them', async () => {
  const { lists, own } = site();
  await own.all();
  own.forget();
  lists.region = listing('a');
  expect(await own.all()).toMatchObject({ value: { entries: [{}, {}, {}], remote: [] } });
});

it('does not take new applications for those of another region until no server has known them for some time', async () => {
  const { lists, clock, own } = site();
  await own.all();
  own.forget();
  lists.whole = listing('a', 'b', 'c', 'd', 'e');
  lists.region = listing('a');
  expect(await own.all()).toMatchObject({ value: { entries: [{}, {}, {}, {}, {}], remote: [] } });
  lists.region = listing('a', 'b', 'c', 'd');
  await own.all();
  lists.region = listing('a');
  clock.advance(45_000);
  expect(await own.all()).toMatchObject({ value: { remote: [{ id: 'e' }] } });
});
