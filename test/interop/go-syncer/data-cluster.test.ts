// Replaces the three Go syncers of a site by three of ours with the same command lines, while applications come and go.
// Only version 1.3 can form a cluster.

import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { it } from 'vitest';
import { readEtcdDirectory } from '../../../daemon/store/go-syncer/data.ts';
import { goSyncerUnavailable, startGoSyncer, type GoSyncer } from '../../support/go-syncer.ts';
import { missingCommand } from '../../support/missing.ts';
import { registryUnavailable } from '../../support/registry.ts';
import { run, type Program } from './flags-program.ts';
import { Observer } from './replace-observer.ts';
import { startSite } from './replace-sites.ts';

const missing =
  goSyncerUnavailable('1.3') ??
  registryUnavailable('servicecenter') ??
  missingCommand('etcd', 'install etcd');

/** A Go syncer reads its registry every 30 s, and a pull fails if it asks a member that has stopped. */
const delayMs = 100_000;
/** A Go syncer loses the mapping of copies that it registers during its tick, and it pulls at the other site's tick. */
const tickOffsetMs = 10_000;

/** Returns the id of the copy that these Go syncers have registered last. A pull stores its mapping last, at its end. */
function lastCopyOf(members: readonly GoSyncer[]): string | undefined {
  const lines = members.flatMap(
    (member) => member.output().match(/.*Registered instance.*/g) ?? [],
  );
  // Each line begins with its time.
  const timeOf = (line: string): number => Date.parse(line.split('\t')[0]!);
  return lines
    .sort((left, right) => timeOf(left) - timeOf(right))
    .at(-1)
    ?.split('instanceID = ')[1];
}

function mappedBy({ directory, node }: GoSyncer): readonly string[] {
  const { mappings } = readEtcdDirectory(join(directory, 'syncer-data', node));
  return mappings.map(({ instanceId }) => instanceId);
}

it.concurrent.for(['all at once', 'one by one'])(
  'replaces a cluster %s',
  { timeout: 600_000 },
  async (order, { expect, skip }) => {
    if (missing !== undefined) skip(missing);
    await using stack = new AsyncDisposableStack();
    const close = (part: { close(): Promise<void> }): Promise<void> => part.close();
    const north = stack.adopt(await startSite('servicecenter', 'orders'), close);
    const south = stack.adopt(await startSite('servicecenter', 'stock'), close);
    const observer = new Observer([north, south], () => delayMs);
    await observer.registerAll();
    const version = '1.3';
    const seed = stack.adopt(
      await startGoSyncer({ version, cluster: 'south', registry: south.url }),
      close,
    );
    await wait(tickOffsetMs);
    const members: GoSyncer[] = [];
    for (const number of [1, 2, 3]) {
      const own = { node: `north-${number}`, host: '127.0.0.3', isReplica: true };
      const options = {
        version,
        cluster: 'north',
        registry: north.url,
        join: seed.gossip,
      } as const;
      members.push(stack.adopt(await startGoSyncer({ ...options, ...own }), close));
    }
    const converged = (): Promise<void> =>
      expect.poll(() => observer.differences(), { timeout: 120_000, interval: 500 }).toEqual([]);
    const mapped = (running: readonly GoSyncer[]): Promise<void> =>
      expect
        .poll(() => running.every((each) => mappedBy(each).includes(lastCopyOf(members)!)), {
          timeout: 90_000,
          interval: 500,
        })
        .toBe(true);
    await converged();
    await mapped(members);
    observer.start();
    stack.defer(() => observer.stop());

    const ours: Program[] = [];
    const logs = (): string => ours.map(({ output }) => output).join('\n\n');
    const logged = (text: string | RegExp): Promise<void> =>
      expect.poll(logs, { timeout: 180_000 }).toMatch(text);
    const startOurs = ({ args, directory }: GoSyncer): number =>
      ours.push(stack.use(run('ours', args, directory)));
    const [first, second, third] = members as [GoSyncer, GoSyncer, GoSyncer];
    const untilLed = (replace: () => Promise<void>): Promise<void> =>
      observer.whileApart(async () => {
        await replace();
        await logged(/"north-\d leads"/);
      });
    observer.step = order;
    if (order === 'all at once') {
      await untilLed(async () => {
        await Promise.all(members.map((member) => member.stop()));
        members.forEach(startOurs);
      });
    } else {
      await first.stop();
      startOurs(first);
      await logged('Go syncers of this site still run');
      // The other two register copies that the mapping of the first lacks.
      const before = lastCopyOf(members);
      await expect.poll(() => lastCopyOf(members), { timeout: 90_000 }).not.toBe(before);
      await mapped([second, third]);
      await untilLed(async () => {
        await second.stop();
        startOurs(second);
        await expect
          .poll(() => ours[1]?.ask('replicas', 'status'), { timeout: 180_000, interval: 1_000 })
          .toMatch(/Go syncers of this site still run\s+\(north-3\)/);
        expect(logs()).not.toContain('are adopted');
        await third.stop();
        startOurs(third);
        await logged('has a newer mapping');
      });
    }
    // After this time, every change from before the replacement is due.
    const due = wait(delayMs);
    await logged('the copies of the Go syncer are adopted');
    await Promise.all([due, wait(35_000)]);
    await observer.stop();
    const reports = [logs()];
    for (const replica of observer.faults.size > 0 ? ours : []) {
      reports.push(await replica.ask('status'), await replica.ask('activity', '--json'));
    }
    expect([...observer.faults], reports.join('\n')).toEqual([]);
    await converged();
  },
);
