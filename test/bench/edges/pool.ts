// Closed pools of real daemons on a network of namespaces, for the benchmarks of edge sites.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { startLabRegistry } from '../../../daemon/lab/lab.ts';
import { newPool } from '../../../daemon/mesh/trust/enrolment.ts';
import { beginPool, type PoolContent } from '../../../daemon/mesh/trust/pool-file.ts';
import { makeSiteKey, readSiteKey } from '../../../daemon/mesh/trust/site-key.ts';
import { admission, consentText } from '../../../daemon/mesh/trust/statement.ts';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { startApplications, type Applications } from '../../support/application.ts';
import { createInternet, internetUnavailable, type Internet } from '../../support/internet.ts';
import type { Host } from '../../support/netns.ts';
import type { BenchContext } from '../bench.ts';
import { FindPoll } from '../latency/find-poll.ts';
import { configFile, startMeasuredDaemon, type MeasuredDaemon } from '../measured-daemon.ts';

/** The default ports, because every daemon has a host of its own. */
export const ports = { gossipPort: 30_190, rpcPort: 30_191 } as const;
/** A guest of this name has no registry. */
export const workstation = 'ops';
/** The pause between two changes is random, so that changes do not fall in step with polls. */
const longestPauseMs = 400;

/** What a syncer stores when it has joined. */
export interface Membership {
  readonly content: PoolContent;
  readonly secret: string;
}

export interface Site extends MeasuredDaemon {
  readonly name: string;
  /** Of its registry. */
  readonly url: string;
  readonly applications: Applications;
  /** Of its one service, which has the name of the site. */
  readonly serviceId: string;
}

/** Returns the number after the name of the benchmark, or the default. Throws if it is none. */
export function sizeOf({ parts, quick }: BenchContext, full: number): number {
  const size = Number(parts[0] ?? (quick ? 4 : full));
  if (parts.length > 1 || !Number.isInteger(size) || size < 3) {
    throw new Error(`'${parts.join(':')}' is no size: write one number, at least 3`);
  }
  return size;
}

/** Throws where namespaces cannot be created. */
export function openInternet(stack: AsyncDisposableStack): Internet {
  const reason = internetUnavailable();
  if (reason !== undefined) throw new Error(reason);
  return stack.adopt(createInternet(), (internet) => internet.close());
}

/**
 * Founds a pool at a host, and admits the guests. Returns a function that gives the membership of a site. With `known`, the
 * site knows only of the founder, itself and those guests.
 */
export function foundPool(
  founder: string,
  { address }: Host,
  guests: readonly string[],
): (site: string, known?: readonly string[]) => Membership {
  const atMs = Date.now();
  const pool = newPool({ site: founder, node: founder }, { isClosed: true, neighbours: [] }, atMs);
  const admitted = guests.map((site) => {
    const key = makeSiteKey();
    const consent = key.sign(consentText(site));
    const kind = site === workstation && { isWorkstation: true };
    const { signed } = admission(pool.key, {
      site,
      node: site,
      root: key.root,
      atMs,
      consent,
      ...kind,
    });
    return { site, key, signed };
  });
  const gossip = `${address}:${ports.gossipPort}`;
  const inviter = { site: founder, gossip, rpc: `${address}:${ports.rpcPort}` };
  return (site, known = guests) => {
    const others = admitted.filter((one) => one.site === site || known.includes(one.site));
    return {
      secret: (admitted.find((one) => one.site === site)?.key ?? pool.key).secret,
      content: {
        ...pool.content,
        site,
        node: site,
        asked: site,
        statements: [...pool.content.statements, ...others.map(({ signed }) => signed)],
        neighbours: site === founder ? [] : [inviter],
      },
    };
  };
}

/** Starts a daemon as a member of a pool, with a lab registry that has one instance. `stack` stops both. */
export async function startMember(
  context: BenchContext,
  stack: AsyncDisposableStack,
  { content, secret }: Membership,
  place: {
    readonly internet: Internet;
    readonly host: Host;
    readonly program?: string | undefined;
    readonly settings?: object | undefined;
  },
): Promise<Site> {
  const { internet, host, program, settings = {} } = place;
  const { site: name } = content;
  const lab = await startLabRegistry({ host: internet.ownAddress });
  stack.defer(() => lab.close());
  const applications = stack.adopt(startApplications(lab.url), (all) => all.stop());
  const serviceId = await applications.service({ serviceName: name });
  await applications.instance(serviceId);
  const dataDir = await mkdtemp(join(tmpdir(), 'syncer-bench-'));
  stack.defer(() => rm(dataDir, { recursive: true, force: true }));
  beginPool(dataDir, content, readSiteKey(secret));
  const config = stack.use(await configFile(settings));
  const daemon = await startMeasuredDaemon(context, {
    cluster: name,
    node: name,
    registries: [lab.url],
    host: '0.0.0.0',
    ...ports,
    dataDir,
    flags: ['--config', config.path],
    ...(program === undefined ? {} : { program }),
    wrap: (command) => host.wrap(command),
  });
  stack.use(daemon);
  // Twenty orderly stops would take a minute. Only a profile needs one.
  if (context.nodeFlags.length === 0) {
    stack.defer(async () => {
      await daemon.daemon.stop('SIGKILL');
    });
  }
  return { ...daemon, name, url: lab.url, applications, serviceId };
}

/** Returns how many other sites are connected, and have copies here. */
function sitesInSync({ peers }: State): number {
  return peers?.peers.filter(({ link, copies }) => link === 'connected' && copies > 0).length ?? 0;
}

export async function untilInSync(site: Site, others: number, limitMs: number): Promise<void> {
  await site.until((state) => sitesInSync(state) === others, limitMs, 1_000);
}

/** Registers an instance at one site, and returns the time until a find at the other one shows it. */
export async function delayOf(
  from: Site,
  to: Site,
  number: number,
  signal: AbortSignal,
): Promise<number> {
  await wait(Math.random() * longestPauseMs, undefined, { signal });
  const service = { appId: 'default', serviceName: from.name, environment: '' };
  const mark = String(number);
  const finds = new FindPoll(to.url, signal);
  try {
    const sentMs = performance.now();
    const [seenMs] = await Promise.all([
      finds.seenAt(service, (found) => found.some(({ properties }) => properties.mark === mark)),
      from.applications.instance(from.serviceId, {
        endpoints: [`rest://10.1.2.4:${8_000 + number}`],
        properties: { mark },
      }),
    ]);
    return seenMs - sentMs;
  } finally {
    await finds.close();
  }
}
