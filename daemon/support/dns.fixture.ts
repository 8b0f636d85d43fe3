// A DNS for tests. `vi.mock` will not do: test files share their modules, so it only works for the first that loads one.

import dns from 'node:dns/promises';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import { afterAll, beforeAll } from 'vitest';

/** Resolves names by `addressesOf` in the tests of a file. If that returns `undefined`, a name resolves as usual. */
export function useDns(addressesOf: (host: string) => readonly string[] | undefined): void {
  const real = dns.lookup;
  const fake = async (host: string, options: { readonly all?: boolean } = {}) => {
    const found = addressesOf(host)?.map((address) => ({ address, family: isIP(address) }));
    if (found === undefined) return real(host, options);
    if (found.length === 0) throw new Error('ENOTFOUND');
    return options.all === true ? found : found[0];
  };
  const use = (lookup: unknown) => (): void => {
    Object.assign(dns, { lookup });
    syncBuiltinESMExports();
  };
  beforeAll(use(fake));
  afterAll(use(real));
}
