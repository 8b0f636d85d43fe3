import { expect, it } from 'vitest';
import { parseRegistryAddress } from '../../proto/text/registry-address.ts';
import { probeAddress, withAddress } from './registry-text.ts';

it.each(['e:8761', 'https://e/eureka'])('gives the probe of %s any login', (address) => {
  const { addresses, settings } = parseRegistryAddress(
    probeAddress(address, undefined, 'a@b', '1/$&?a=%41'),
  );
  expect([...addresses, ...Object.values(settings)]).toEqual([address, 'a@b', '1/$&?a=%41']);
});

it('keeps the other servers and the namespace when a server is replaced', () => {
  expect(
    withAddress('nacos://a:9848?backup=b&namespace=n', 'http://a:9848', 'http://a:8848/nacos'),
  ).toBe('http://a:8848/nacos, http://b:8848?namespace=n');
});
