import { expect, it } from 'vitest';
import { stampInstance } from '../../../model/stamp.ts';
import { serviceFrom } from '../../codec/service-content.ts';
import { decodeInstance, encodeInstance } from './codec.ts';
import { consumerView } from './consumer-view.ts';
import { DroppedAddresses } from './dropped-addresses.ts';
import { locate } from './service-id.ts';
import { decodeInstances } from './wire.ts';

const main = { Address: '10.1.0.7', Port: 9000 };
const implied = { lan_ipv4: main, wan_ipv4: main };
const TaggedAddresses = {
  ...implied,
  grpc: { Address: 'grpc://10.1.0.7:9000', Port: 9000 },
  http: { Address: 'http://10.1.0.7:8000', Port: 8000 },
  wan: { Address: '203.0.113.7', Port: 443 },
};
const read = (more: object, translated = false) =>
  decodeInstances(
    [{ Node: { Node: 'host' }, Service: { ID: 'q', Service: 'quotes', ...main, ...more } }],
    translated,
  )[0]!;

const native = decodeInstance(read({ TaggedAddresses }));
const stamp = {
  originCluster: 'south',
  originService: 'quotes',
  originInstance: native.instanceId,
  epoch: 1,
};
const copy = { ...native, properties: stampInstance(native.properties, stamp, undefined) };
const entry = encodeInstance(copy, locate('quotes'), undefined);
const Meta = entry.meta.fits ? entry.meta.pairs : {};

it('gives other kinds the HTTP port of Kratos, and a Consul the whole registration', () => {
  expect(native.endpoints).toEqual(['rest://10.1.0.7:8000', 'grpc://10.1.0.7:9000']);
  expect(entry).toMatchObject({ address: '10.1.0.7', port: 9000, tagged: TaggedAddresses });
});

it('exports nothing for the addresses that an agent adds, and takes no other URL for the endpoint', () => {
  expect(decodeInstance(read({ TaggedAddresses: implied })).properties).toEqual({});
  const other = read({ TaggedAddresses: { metrics: TaggedAddresses.http } });
  expect(decodeInstance(other).endpoints).toEqual(['rest://10.1.0.7:9000']);
});

it('reads a copy as it was written, also where addresses are translated', () => {
  expect(decodeInstance(read({ Meta, TaggedAddresses }, true)).properties).toEqual(copy.properties);
});

it('writes the copy of an earlier version again', () => {
  const { 'syncer-tagged': _mark, ...earlier } = Meta;
  expect(decodeInstance(read({ Meta: earlier })).properties).toHaveProperty('syncer-outdated');
});

it('names addresses that the server has dropped, and does not write them again and again', () => {
  expect(decodeInstance(read({ Meta })).properties).toEqual(copy.properties);
  const changed: string[] = [];
  const dropped = new DroppedAddresses(({ name }) => changed.push(name));
  dropped.read('quotes', [read({ Meta, TaggedAddresses })]);
  expect(changed).toEqual([]);
  dropped.read('quotes', [read({ Meta })]);
  expect(changed).toEqual(['quotes']);
  const service = serviceFrom(locate('quotes').key, 'quotes', undefined, undefined);
  expect(consumerView(copy, service, dropped.has('quotes')).defects).toMatchObject([
    { reason: { key: 'reason.view-tagged-dropped' } },
  ]);
});

it('gives a copy the addresses that an agent adds', () => {
  const plain = { ...decodeInstance(read({})), properties: stampInstance({}, stamp, undefined) };
  expect(encodeInstance(plain, locate('quotes'), undefined).tagged).toEqual(implied);
});
