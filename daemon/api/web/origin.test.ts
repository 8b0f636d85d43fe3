import type { IncomingMessage } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import os, { type NetworkInterfaceInfo } from 'node:os';
import { afterEach, expect, it, vi } from 'vitest';
import { checkHost, listAllowedOrigins } from './origin.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

it('knows an address that this machine got after the start', () => {
  const interfaces = vi.spyOn(os, 'networkInterfaces').mockReturnValue({});
  syncBuiltinESMExports();
  const listenAddress = {
    host: '0.0.0.0',
    port: 30_180,
    certificate: undefined,
    publicUrl: undefined,
  };
  const origins = listAllowedOrigins(listenAddress, 'https');
  const request = { headers: { host: '10.0.0.7:30180' } } as unknown as IncomingMessage;
  expect(() => checkHost(origins, request)).toThrow();
  const address = { address: '10.0.0.7' } as NetworkInterfaceInfo;
  interfaces.mockReturnValue({ eth0: [address] });
  expect(() => checkHost(origins, request)).not.toThrow();
});
