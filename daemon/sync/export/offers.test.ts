// Checks what each site gets, whatever is offered to whom and however often that changes.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ExportSource, Position } from '../../model/records.ts';
import { nullStore, OfferingLog } from './offers.ts';

const sites = ['b', 'c-1', 'c-2'] as const;
const audiences = [undefined, ['b'], ['c-*'], ['b', 'c-2'], ['nobody']] as const;

async function freshLog(): Promise<OfferingLog> {
  const log = new OfferingLog('a', nullStore);
  await log.load(new Map());
  log.markReady();
  return log;
}

/** A peer as replication updates it: with the changes since its position, or with a snapshot. */
function reader(source: ExportSource) {
  const held = new Map<string, string>();
  const named = new Set<string>();
  let position: Position = { epoch: '', revision: 0 };
  return {
    named,
    held,
    read(): void {
      const entries = source.since(position, 1_000);
      if (entries === undefined) held.clear();
      for (const { key } of entries === undefined ? (source.removed?.() ?? []) : []) {
        named.add(key);
      }
      for (const record of entries === undefined ? source.records() : []) {
        named.add(record.key);
        held.set(record.key, Buffer.from(record.payload).toString());
        expect(record.offeredTo).toBeUndefined();
      }
      for (const entry of entries ?? []) {
        named.add(entry.key);
        if (entry.type === 'removal') held.delete(entry.key);
        else held.set(entry.key, Buffer.from(entry.payload).toString());
      }
      position = { epoch: source.epoch, revision: source.revision };
    },
  };
}

const step = fc.oneof(
  fc.record({
    key: fc.nat({ max: 4 }),
    content: fc.constantFrom('x', 'y'),
    audience: fc.constantFrom(...audiences),
  }),
  fc.record({ remove: fc.nat({ max: 4 }) }),
  fc.record({ reads: fc.constantFrom(...sites) }),
);

it('gives a site everything that is offered to it, and not even the names of anything else', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 30 }), async (steps) => {
      const log = await freshLog();
      const peers = new Map(sites.map((name) => [name, reader(log.offerFor(name))]));
      const wanted = new Map(sites.map((name) => [name, new Map<string, string>()]));
      const everOffered = new Map(sites.map((name) => [name, new Set<string>()]));
      for (const each of steps) {
        if ('reads' in each) peers.get(each.reads)?.read();
        else if ('remove' in each) {
          log.remove(`i/${each.remove}`, 'tombstone', 1);
          for (const held of wanted.values()) held.delete(`i/${each.remove}`);
        } else {
          const { content, audience: offeredTo } = each;
          const key = `i/${each.key}`;
          log.upsert('instance', key, Buffer.from(content), 1, { offeredTo });
          for (const name of sites) {
            const isFor =
              offeredTo?.some((one) => one === name || (one === 'c-*' && name !== 'b')) ?? true;
            if (isFor) everOffered.get(name)?.add(key);
            if (isFor) wanted.get(name)?.set(key, content);
            else wanted.get(name)?.delete(key);
          }
        }
        log.notify();
      }
      for (const [name, peer] of peers) {
        peer.read();
        expect([...peer.held].sort()).toEqual([...(wanted.get(name) ?? [])].sort());
        expect([...peer.named].filter((key) => everOffered.get(name)?.has(key) !== true)).toEqual(
          [],
        );
        expect(log.offerFor(name).size).toBe(wanted.get(name)?.size);
      }
    }),
  );
});

it('uses the log itself while everything is offered to everybody, and for another replica', async () => {
  const log = await freshLog();
  const offer = log.offerFor('b');
  log.upsert('instance', 'i/1', Buffer.from('x'), 1);
  log.notify();
  expect(offer.epoch).toBe(log.epoch);
  log.upsert('instance', 'i/2', Buffer.from('x'), 1, { offeredTo: ['c'] });
  log.notify();
  expect(offer.epoch).not.toBe(log.epoch);
  expect(offer.health.withheld).toBe(1);
  expect(log.offerFor('a')).toBe(log);
});
