// Drops random packets that a host of `netns.ts` sends. iptables also drops those to its own address, but not to
// 127.0.0.0/8. If the kernel has no random match for iptables, `tc netem` drops those to other hosts.

import { spawnSync } from 'node:child_process';
import { errorMessage } from '../../proto/error-message.ts';
import { createNetwork, hostsUnavailable, type Host } from './netns.ts';

type Method = readonly ((percent: number) => readonly string[])[];

const netem: Method = [
  (percent) => ['tc', 'qdisc', 'replace', 'dev', 'eth0', 'root', 'netem', 'loss', `${percent}%`],
];

const iptables: Method = [
  () => ['iptables', '-F', 'OUTPUT'],
  (percent) => [
    ...['iptables', '-A', 'OUTPUT', '!', '-d', '127.0.0.0/8'],
    ...['-m', 'statistic', '--mode', 'random'],
    ...['--probability', String(percent / 100), '-j', 'DROP'],
  ],
];

function apply(host: Host, method: Method, percent: number): string | undefined {
  for (const step of method) {
    const [file = '', ...args] = host.wrap(step(percent));
    const done = spawnSync(file, args, { encoding: 'utf8' });
    if (done.status !== 0) return done.error?.message ?? done.stderr.trim();
  }
  return undefined;
}

/** Drops this percentage of the packets that a host sends. Throws if the kernel cannot do that. */
export function losePackets(host: Host, percent: number): void {
  const reasons: string[] = [];
  for (const method of [iptables, netem]) {
    const reason = apply(host, method, percent);
    if (reason === undefined) return;
    reasons.push(reason);
  }
  throw new Error(`cannot drop packets here: ${reasons.join('; ')}`);
}

/** Returns why packets cannot be dropped here, or `undefined`. */
export function lossUnavailable(): string | undefined {
  const reason = hostsUnavailable();
  if (reason !== undefined) return reason;
  const network = createNetwork(1);
  try {
    for (const host of network.hosts) losePackets(host, 1);
    return undefined;
  } catch (error) {
    return errorMessage(error);
  } finally {
    network.close();
  }
}
