import { afterEach, expect, it, vi } from 'vitest';
import { probeTimeoutMs } from './tcp-probe.ts';

afterEach(() => vi.restoreAllMocks());

it.each([
  ['win32', '10.0.0.10', 3_000],
  ['win32', '127.example.org', 3_000],
  ['win32', '127.0.0.1', 1_000],
  ['linux', '10.0.0.10', 1_000],
] as const)('on %s, waits for the refusal of %s for %i ms', (platform, host, expectedMs) => {
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
  expect(probeTimeoutMs(host)).toBe(expectedMs);
});
