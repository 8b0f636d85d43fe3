// An engine for Node: ours, or `swim`. Its members run in separate processes, one or several in each, and report their
// events with the time.

import { performance } from 'node:perf_hooks';
import { MemberProcess, type SeenEvent } from '../../support/member-process.ts';
import { memberSettings } from '../../support/member-settings.ts';
import { poll } from '../../support/poll.ts';
import { eventPatienceMs, limitMs, placeOf, portOf, type Places, type Side } from './side.ts';

interface Member {
  readonly node: string;
  readonly process: MemberProcess;
  readonly address: string;
}

/** Starts `count` members; the last one is alone in its process. `script` runs another engine than ours. */
export async function startNodeSide(
  count: number,
  places: Places,
  script?: readonly string[],
): Promise<Side> {
  const perProcess = count > 10 ? 10 : 1;
  const members: Member[] = [];
  const processes: { process: MemberProcess; members: number }[] = [];
  for (let index = 0; index < count; index += 1) {
    const host = placeOf(places, index);
    let entry = processes.at(-1);
    // Members of one process run in the same place.
    if (entry === undefined || entry.members >= perProcess || index === count - 1) {
      const wrap = host === undefined ? undefined : host.wrap.bind(host);
      entry = { process: new MemberProcess(wrap, script), members: 0 };
      processes.push(entry);
    }
    entry.members += 1;
    const bind =
      host === undefined
        ? { host: '127.0.0.1', port: 0 }
        : { host: host.address, port: portOf(index) };
    const node = `m${index}`;
    members.push({
      node,
      process: entry.process,
      address: await entry.process.start(memberSettings(node, { bind })),
    });
  }
  const [first] = members;
  if (first === undefined) throw new RangeError('a pool has members');
  /** Returns when each member had its first matching event; `Infinity` if it had none. */
  const firstOfEach = (
    of: readonly Member[],
    fits: (seen: SeenEvent) => boolean,
  ): readonly number[] =>
    of.map(
      ({ node, process }) =>
        process.events.find((seen) => seen.node === node && fits(seen))?.atMs ?? Infinity,
    );

  return {
    processes: processes.map(({ process, members: held }) => ({ pid: process.pid, members: held })),
    async formMs() {
      // As for the agent, the time starts with the first dial, not with the request to the
      // process.
      const joins = await Promise.all(
        members.slice(1).map(({ node, process }) => process.join(node, [first.address])),
      );
      const begunMs = Math.min(...joins.map((join) => join.begunMs));
      const known = new Map<string, { names: Set<string>; atMs: number }>();
      await poll(
        () => {
          for (const { node, process } of members) {
            const names = new Set<string>();
            let atMs = NaN;
            for (const seen of process.events) {
              if (seen.node !== node || seen.event.type !== 'member-joined') continue;
              names.add(seen.event.member.name);
              if (names.size === count && Number.isNaN(atMs)) atMs = seen.atMs;
            }
            known.set(node, { names, atMs });
          }
          return [...known.values()].every(({ names }) => names.size === count) || undefined;
        },
        limitMs,
        20,
      );
      return Math.max(...[...known.values()].map(({ atMs }) => atMs)) - begunMs;
    },
    async event(name) {
      await first.process.ask({ op: 'event', node: first.node, name, payload: 'payload' });
      const isIt = ({ event }: SeenEvent): boolean =>
        event.type === 'user-event' && event.event.name === name;
      const times = (): readonly number[] => firstOfEach(members.slice(1), isIt);
      await poll(() => times().every(Number.isFinite) || undefined, eventPatienceMs, 5).catch(
        () => undefined,
      );
      const [sentMs = NaN] = firstOfEach([first], isIt);
      return times().map((atMs) => atMs - sentMs);
    },
    async detectMs() {
      const victim = members.pop();
      const killedMs = wallMs();
      await victim?.process.kill();
      // Only the last event counts, because a member may have been taken for dead before.
      const knownMs = ({ node, process }: Member): number => {
        const last = process.events.findLast(
          ({ event, ...seen }) =>
            seen.node === node && 'member' in event && event.member.name === victim?.node,
        );
        return last?.event.type === 'member-failed' ? last.atMs : Infinity;
      };
      const allKnowMs = await poll(
        () => {
          const lastMs = Math.max(...members.map(knownMs));
          return Number.isFinite(lastMs) ? lastMs : undefined;
        },
        limitMs,
        20,
      );
      return allKnowMs - killedMs;
    },
    failures: () =>
      processes.reduce(
        (sum, { process }) =>
          sum + process.events.filter(({ event }) => event.type === 'member-failed').length,
        0,
      ),
    async stop() {
      await Promise.all(processes.map(({ process }) => process.kill()));
    },
  };
}

/** The clock that the processes use for their events. */
function wallMs(): number {
  return performance.timeOrigin + performance.now();
}
