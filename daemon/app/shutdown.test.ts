import { expect, it } from 'vitest';
import { silentLogger } from '../support/logger.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { Shutdown } from './shutdown.ts';

it('does not wait for a step that hangs, but keeps the data directory until that has ended', async () => {
  const clock = new VirtualClock();
  const shutdown = new Shutdown(clock, silentLogger);
  const stopped: string[] = [];
  const begin = (name: string) => shutdown.add(name, () => void stopped.push(name));
  const hanging = Promise.withResolvers<undefined>();
  const starting = shutdown.start(async (signal) => {
    begin('data directory');
    begin('store');
    await hanging.promise;
    begin('sync');
    signal.throwIfAborted();
    begin('ports');
  });
  await Promise.all([shutdown.stop(), clock.advanceAsync(3_000)]);
  expect(stopped).toEqual(['store']);
  hanging.resolve(undefined);
  await expect(starting).rejects.toThrow('aborted');
  expect(stopped).toEqual(['store', 'sync', 'data directory']);
});
