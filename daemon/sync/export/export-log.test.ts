import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { DigestTable } from '../../model/digest.ts';
import type { LogEntry } from '../../model/records.ts';
import { defaultRules } from '../../model/rules.ts';
import type { ExportedKey, ExportStateStore, StateStore, Tombstone } from '../../store/ports.ts';
import { seededRandom } from '../../support/random.ts';
import { LocalView } from '../local/local-view.ts';
import { compileRules } from '../rules/rules.ts';
import { ExportLog } from './export-log.ts';
import { Exporter } from './exporter.ts';
import { endedGap } from './start-gap.fixture.ts';

/** Keeps the state from one log to the next, like a store. */
function keptExport(): ExportStateStore & StateStore {
  let epoch: string | undefined;
  const keys = new Map<string, ExportedKey>();
  const tombstones = new Map<string, Tombstone>();
  const state = new Map<string, string>();
  return {
    loadExport: async () =>
      epoch === undefined
        ? undefined
        : {
            epoch,
            revision: Math.max(
              0,
              ...[...keys.values(), ...tombstones.values()].map(({ revision }) => revision),
            ),
            keys: [...keys.values()],
            tombstones: [...tombstones.values()],
          },
    startEpoch: (started) => {
      epoch = started;
      keys.clear();
      tombstones.clear();
    },
    putExported: (entry) => {
      keys.set(entry.key, entry);
      tombstones.delete(entry.key);
    },
    putTombstone: (entry) => {
      keys.delete(entry.key);
      tombstones.set(entry.key, entry);
    },
    trimTombstones: (upTo) => {
      for (const [key, { revision }] of tombstones) if (revision <= upTo) tombstones.delete(key);
    },
    loadState: async () => new Map(state),
    putState: (key, value) => void state.set(key, value),
    deleteState: (key) => void state.delete(key),
  };
}

async function openLog(store: ExportStateStore & StateStore): Promise<ExportLog> {
  const log = new ExportLog('a', store);
  if (await log.load(await store.loadState())) log.skipRevisions(seededRandom(1));
  return log;
}

const bytes = (text: string): Uint8Array => Buffer.from(text);
const key = (index: number): string => `i/s/${index}`;

interface Change {
  readonly key: number;
  readonly content: string | undefined;
}
const changes: fc.Arbitrary<Change[]> = fc.array(
  fc.record({
    key: fc.nat(6),
    content: fc.option(fc.constantFrom('x', 'y', 'z'), { nil: undefined }),
  }),
  { maxLength: 60 },
);

function apply(log: ExportLog, change: Change): void {
  if (change.content === undefined) log.remove(key(change.key), 'tombstone', 1);
  else log.upsert('instance', key(change.key), bytes(change.content), 1);
}

describe('ExportLog', () => {
  it('gives a reader everything after its position: the newest entry per key, in order', async () => {
    await fc.assert(
      fc.asyncProperty(changes, fc.nat(60), async (list, cut) => {
        const log = await openLog(keptExport());
        const reader = new Map<string, string>();
        const read = (entries: readonly LogEntry[] | undefined): void => {
          let revision = 0;
          const seen = new Set<string>();
          for (const entry of entries ?? []) {
            expect(entry.revision).toBeGreaterThan(revision);
            expect(seen.has(entry.key)).toBe(false);
            seen.add(entry.key);
            revision = entry.revision;
            if (entry.type === 'removal') reader.delete(entry.key);
            else reader.set(entry.key, Buffer.from(entry.payload).toString());
          }
        };
        for (const change of list.slice(0, cut)) apply(log, change);
        read(log.since({ epoch: log.epoch, revision: 0 }, 1000));
        const { revision } = log;
        for (const change of list.slice(cut)) apply(log, change);
        read(log.since({ epoch: log.epoch, revision }, 1000));
        const live = [...log.records()].map(
          (record) => [record.key, Buffer.from(record.payload).toString()] as const,
        );
        expect(reader).toEqual(new Map(live));
      }),
    );
  });

  it('keeps its digests equal to those of its records', async () => {
    await fc.assert(
      fc.asyncProperty(changes, async (list) => {
        const log = await openLog(keptExport());
        for (const change of list) apply(log, change);
        const table = new DigestTable();
        for (const record of log.records()) table.toggle(record.key, record.hash);
        expect(log.digests()).toEqual(table.values());
      }),
    );
  });

  it('keeps its epoch and revisions after a restart, for unchanged content', async () => {
    const store = keptExport();
    const first = await openLog(store);
    first.upsert('instance', key(1), bytes('x'), 1);
    first.upsert('instance', key(2), bytes('x'), 1);
    const position = { epoch: first.epoch, revision: first.revision };

    const second = await openLog(store);
    expect(second.epoch).toBe(first.epoch);
    expect(second.unconfirmedKeys()).toEqual([key(1), key(2)]);
    second.upsert('instance', key(1), bytes('x'), 2);
    second.upsert('instance', key(2), bytes('changed'), 2);
    expect(second.record(key(1))?.revision).toBe(1);
    const told = second.since(position, 10);
    expect(told?.map((entry) => entry.key)).toEqual([key(2)]);
  });

  it('sends a snapshot to a peer that received what the crashed process could not store', async () => {
    const store = keptExport();
    const first = await openLog(store);
    first.upsert('instance', key(1), bytes('x'), 1);
    const second = await openLog(store);
    expect(second.since({ epoch: second.epoch, revision: 1 }, 10)).toEqual([]);
    expect(second.since({ epoch: second.epoch, revision: 5 }, 10)).toBeUndefined();
    expect(second.since({ epoch: second.epoch, revision: second.revision }, 10)).toEqual([]);
    expect(second.since({ epoch: 'another', revision: 1 }, 10)).toBeUndefined();
  });

  it('needs one snapshot for a peer, not one after the other, when all replicas were down', async () => {
    const store = keptExport();
    const follower = await openLog(store);
    follower.adoptEpoch('e');
    const record = {
      kind: 'instance',
      key: key(1),
      revision: 5,
      hash: 1,
      originTimeMs: 1,
    } as const;
    follower.mirror({ type: 'upsert', ...record, payload: bytes('x') });
    // The leader's log was that far after two changes of the leader, with nothing new in it.
    follower.mirrorSnapshotEnd(new Set([key(1)]), 4_000_000);

    const log = new ExportLog('a', store);
    await log.load(await store.loadState());
    log.takeOver(seededRandom(1));
    expect(log.since({ epoch: 'e', revision: log.revision }, 10)).toEqual([]);
  });
});

it('proves what left while no syncer ran, but not what a restored backup may lack', async () => {
  const store = keptExport();
  const before = await openLog(store);
  for (const index of [0, 1, 2]) before.upsert('instance', key(index), bytes('x'), 1);
  const log = await openLog(store);
  const exporter = new Exporter(log, new LocalView(), compileRules(defaultRules), endedGap());
  exporter.condition({ state: 'answering' }, 1);
  const nothing = { services: [], instances: [], removedInstances: [], removedServices: [] };
  exporter.changed({ ...nothing, seenAtMs: 1, kept: true, doubted: ['s/2'] });
  expect(log.removed().map((removal) => [removal.key, removal.proof])).toEqual([
    [key(0), 'tombstone'],
    [key(1), 'tombstone'],
  ]);
  // It is merely missing, like everything that a complete export does not contain.
  expect(log.has(key(2))).toBe(false);
});
