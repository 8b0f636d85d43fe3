import { afterAll, beforeAll } from 'vitest';
import { startLimitMs, startNacos, type NacosServer } from './nacos-server.ts';

/** Runs one server for all tests of a group. */
export function sharedNacos(): () => NacosServer {
  let server: NacosServer;
  beforeAll(async () => {
    // Not with `fastLists`: no engine is there to repeat a write that the list has missed.
    server = await startNacos();
  }, startLimitMs);
  afterAll(() => server.close());
  return () => server;
}
