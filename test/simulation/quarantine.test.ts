// A person takes the copies of a silent site out of service.

import { expect, it } from 'vitest';
import { setUp } from './one-engine.ts';

async function withSilentSite() {
  const world = setUp();
  const { clock, registry } = world;
  const engine = await world.start();
  world.snapshot(engine, 2);
  await clock.advanceAsync(3_000);
  engine.peer('b').setStreamState('silent', '');
  return {
    ...world,
    engine,
    async statuses() {
      await clock.advanceAsync(3_000);
      return [...registry.services.values()]
        .flatMap(({ instances }) =>
          Array.from(instances.values(), ({ instance }) => instance.status),
        )
        .join();
    },
    async restart() {
      await Promise.all([engine.stop(0), clock.advanceAsync(1_000)]);
      return world.start();
    },
  };
}

it('can be undone, survives a restart, and ends for good when the site is back', async () => {
  const site = await withSilentSite();
  const { engine } = site;
  expect(engine.quarantineEffect('b')).toEqual({
    copies: 2,
    losing: ['shop/orders 1.0.0'],
    unlisted: 0,
  });
  for (const isOn of [true, false, true]) {
    engine.quarantine('b', isOn);
    expect(await site.statuses()).toBe(isOn ? 'OUTOFSERVICE,OUTOFSERVICE' : 'UP,UP');
  }
  const next = await site.restart();
  expect(next.status().peers).toMatchObject([{ quarantined: true }]);
  site.snapshot(next, 2);
  expect(await site.statuses()).toBe('UP,UP');
  next.peer('b').setStreamState('silent', '');
  expect(await site.statuses()).toBe('UP,UP');
});

it('marks copies of a site that has not been heard since the start', async () => {
  const site = await withSilentSite();
  const engine = await site.restart();
  expect(engine.quarantineEffect('b', true).unlisted).toBe(0);
  engine.quarantine('b', true);
  expect(await site.statuses()).toBe('OUTOFSERVICE,OUTOFSERVICE');
  expect(engine.quarantineEffect('b', true).unlisted).toBe(2);
  site.snapshot(engine, 2);
  expect(await site.statuses()).toBe('UP,UP');
});
