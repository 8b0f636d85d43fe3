// Writes, renews and removes copies at the same time while they compete for few addresses.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { copyOf, never, orders, refOf, site } from './site.fixture.ts';

/** What happens to one copy, in order: it is written with this address, or removed. */
const history = fc.array(fc.constantFrom('10.0.0.1', '10.0.0.2', 'removed'), {
  minLength: 1,
  maxLength: 4,
});

it('shows consumers only the last state of copies, and one at each wanted address', async () => {
  const { cluster, driver, answering } = await site({});
  await answering();
  let services = 0;

  const property = fc.asyncProperty(fc.tuple(history, history, history), async (histories) => {
    const name = `orders-${++services}-`;
    const refAt = (id: number) => ({ ...refOf(copyOf(id)), serviceId: name });
    const play = async (steps: readonly string[], id: number): Promise<void> => {
      for (const [step, ip] of steps.entries()) {
        const change = { serviceId: name, hostName: `h${step}`, endpoints: [`rest://${ip}:80`] };
        const renewal = driver.renew([refAt(id)], never);
        const result = await (ip === 'removed'
          ? driver.removeInstance(refAt(id), 'sc', never)
          : driver.putInstance({ ...orders, name }, copyOf(id, change), never));
        expect([result, await renewal]).toMatchObject([{ ok: true }, { ok: true }]);
      }
    };
    await Promise.all(histories.map(play));

    const wanted = histories
      .map((steps, id) => ({ id: `copy-${id}`, ip: steps.at(-1), host: `h${steps.length - 1}` }))
      .filter(({ ip }) => ip !== 'removed');
    const found = cluster
      .consumed(0, name)
      .map(({ ip, metadata }) => ({ id: metadata.sy, ip, host: metadata['sy-h'] }));
    expect(wanted).toEqual(expect.arrayContaining(found));
    expect(new Set(found.map(({ ip }) => ip))).toEqual(new Set(wanted.map(({ ip }) => ip)));
  });
  await fc.assert(property);
});
