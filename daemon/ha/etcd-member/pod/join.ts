// How an etcd pod without usable data gets its member: it founds the cluster with the others, or they admit it.

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as wait } from 'node:timers/promises';
import { errorMessage } from '../../../../proto/error-message.ts';
import { isWildcard } from '../../../support/address.ts';
import { silentLogger } from '../../../support/logger.ts';
import type { Joiner } from '../admission.ts';

export interface PodMember extends Joiner {
  readonly folder: string;
  readonly listenUrl: URL;
  /** The peer addresses of the other members. */
  readonly others: readonly string[];
}

/** As etcd lists it at its peer port. It has client addresses once it has run. */
interface ListedMember {
  readonly name?: string;
  readonly clientURLs?: readonly string[];
}

/** What another pod knows of the cluster. `empty`: it has no data either. */
type Report = readonly ListedMember[] | 'empty' | 'silent';

/** The answer of a pod without data. etcd takes it for a member that is not ready. */
const emptyAnswer = { status: 503, body: 'this member has no data yet' };
const askEveryMs = 1_000;
const answerMs = 3_000;
/** After that, the container ends, and the next one tries the old data again. */
const replacementAttempts = 60;

/** Takes etcd's flags in the form `--name=value`. */
export function readPodMember(flags: readonly string[]): PodMember {
  const valueOf = (name: string): string => {
    const flag = flags.findLast((one) => one.startsWith(`--${name}=`));
    if (flag === undefined) throw new Error(`add --${name}=VALUE to the arguments of etcd`);
    return flag.slice(flag.indexOf('=') + 1);
  };
  const peerUrl = valueOf('initial-advertise-peer-urls');
  const all = valueOf('initial-cluster').split(',');
  return {
    name: valueOf('name'),
    peerUrl,
    incarnation: randomUUID(),
    folder: valueOf('data-dir'),
    listenUrl: new URL(valueOf('listen-peer-urls')),
    others: all.map((one) => one.replace(/^.*=/, '')).filter((url) => url !== peerUrl),
  };
}

/** Waits until a member without data may start, and returns its further flags. */
export async function flagsOfEmptyMember(
  member: PodMember,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { hostname, port } = member.listenUrl;
  const server = createServer((_, answer) =>
    answer.writeHead(emptyAnswer.status).end(emptyAnswer.body),
  );
  // Without a host, Node listens on IPv6 too, as etcd does.
  await once(server.listen(Number(port), isWildcard(hostname) ? undefined : hostname), 'listening');
  try {
    for (;;) {
      const reports = await Promise.all(member.others.map(askPeer));
      if (reports.some((report) => showsFormerMember(report, member.name))) {
        const flags = await tryAdmission(member, reports);
        if (flags !== undefined) return flags;
      } else {
        // A silent pod may have the data, and two empty ones would outvote it.
        const silent = member.others.filter((_, at) => reports[at] === 'silent');
        if (silent.length === 0) return [];
        warn(`this member has no data, and waits for ${silent.join(' and ')}`);
      }
      await wait(askEveryMs, undefined, { signal });
    }
  } finally {
    server.close().closeAllConnections();
  }
}

/** Has the others replace a member that cannot run. Returns the flags of the new one, or `undefined` if they cannot. */
export async function flagsOfReplacement(
  member: PodMember,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> {
  for (let attempt = 0; attempt < replacementAttempts; attempt += 1) {
    const flags = await tryAdmission(member, await Promise.all(member.others.map(askPeer)));
    if (flags !== undefined) return flags;
    await wait(askEveryMs, undefined, { signal });
  }
  return undefined;
}

async function askPeer(peerUrl: string): Promise<Report> {
  try {
    const answer = await fetch(`${peerUrl}/members`, { signal: AbortSignal.timeout(answerMs) });
    const body = await answer.text();
    if (body === emptyAnswer.body) return 'empty';
    const members: unknown = JSON.parse(body);
    return Array.isArray(members) ? (members as ListedMember[]) : 'silent';
  } catch {
    return 'silent';
  }
}

/** Whether the founding member of this name has run, or was removed. */
function showsFormerMember(report: Report, name: string): boolean {
  if (typeof report === 'string') return false;
  return !report.some((one) => one.name === name && one.clientURLs === undefined);
}

/** Succeeds only if the others have a quorum. */
async function tryAdmission(
  member: PodMember,
  reports: readonly Report[],
): Promise<readonly string[] | undefined> {
  try {
    const endpoint = reports
      .flatMap((report) => (typeof report === 'string' ? [] : report))
      .flatMap(({ name, clientURLs = [] }) => (name === member.name ? [] : clientURLs))
      .at(0);
    if (endpoint === undefined) throw new Error('none of them runs');
    const initialCluster = await admitAt(endpoint, member);
    warn('the data of this member was damaged or lost: it joins as a new member');
    return [`--initial-cluster=${initialCluster}`, '--initial-cluster-state=existing'];
  } catch (error) {
    warn(
      `this member has no usable data, and waits until the two others admit it (${errorMessage(error)}). ` +
        'If one of them has lost its data too, delete the claims and pods of all three, and restart the syncers',
    );
    return undefined;
  }
}

async function admitAt(endpoint: string, joiner: Joiner): Promise<string> {
  // Loaded only here, because they are large, and most pods never need them.
  const { createEtcdClient } = await import('../../../support/etcd/client.ts');
  const { admit } = await import('../admission.ts');
  const etcd = createEtcdClient({ endpoints: [endpoint] });
  try {
    const admission = await admit(etcd, joiner, silentLogger);
    if (admission.type === 'refused') throw new Error(`its members are ${admission.members}`);
    return admission.initialCluster.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  } finally {
    etcd.close();
  }
}

let lastWarning = '';

/** In the format of etcd's log. */
function warn(msg: string): void {
  if (msg !== lastWarning) process.stderr.write(`${JSON.stringify({ level: 'warn', msg })}\n`);
  lastWarning = msg;
}
