// Who reaches this syncer after a change of its settings. Only connections count: gossip may be from before the restart.

import { credentials, status, type handleUnaryCall } from '@grpc/grpc-js';
import { randomUUID } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import {
  ManagerServiceClient,
  type CallBackRequest,
  type CallBackResponse,
} from '../../../../proto/gen/syncer/manager/v1/manager.ts';
import type { MemberChannels, SyncerEndpoint } from '../../../mesh/member-channels.ts';
import type { Forwarder } from './forwarder.ts';
import type { ManagedSites } from './managed-sites.ts';
import type { Managers } from './managers.ts';

export interface Reach {
  /** Whether a manager that may change settings gets a request through to this very syncer. */
  manager(): Promise<boolean>;
  /** The other sites that run, without managers. */
  running(): string[];
  /** Returns those that are in the pool, and that this syncer or a manager does not reach. */
  missing(sites: readonly string[]): Promise<string[]>;
}

const maxAsked = 8;
const callBackMs = 10_000;
/** A site that does not answer must not delay the news that others are back. */
const roundMs = 3_000;

export function reachOf(
  {
    channels,
    managers,
  }: { channels: MemberChannels; managers: Pick<Managers, 'roles' | 'awaitedCallers'> },
  own: { readonly site: string; readonly node: string },
  importedSites: () => readonly string[],
): Reach {
  let round = 0;
  /** The last answer of a manager. A hub that has stopped relaying still reaches its edges itself. */
  let awayForManager: readonly string[] = [];
  const others = () => channels.syncers().filter(({ site }) => site !== own.site);
  const alive = () => others().filter(({ isAlive }) => isAlive);
  const connects = async (to: SyncerEndpoint) => (await channels.connect(to)).close();
  /** Each round asks other members, because the first ones of the list may be gone. */
  const any = (all: readonly SyncerEndpoint[], ask: typeof connects): Promise<boolean> => {
    const first = (round++ * maxAsked) % all.length;
    const asked = [...all.slice(first), ...all.slice(0, first)].slice(0, maxAsked);
    return Promise.any(asked.map(ask)).then(
      () => true,
      () => false,
    );
  };

  const callsBack = async (to: SyncerEndpoint, sites: string[]): Promise<void> => {
    const connection = await channels.connect(to);
    const options = { channelOverride: connection.channel };
    const client = new ManagerServiceClient(to.address, credentials.createInsecure(), options);
    const { address = '' } = channels.syncers().find(({ node }) => node === own.node) ?? {};
    const nonce = randomUUID();
    managers.awaitedCallers.add(nonce);
    await new Promise<void>((resolve) => {
      const call = client.callBack({ node: own.node, address, nonce, sites }, (failure, answer) => {
        if (failure === null) awayForManager = answer.away;
        resolve();
      });
      AbortSignal.timeout(2 * callBackMs).addEventListener('abort', () => call.cancel());
    });
    connection.close();
    if (managers.awaitedCallers.delete(nonce)) throw new Error('it has not called');
  };

  const manager = (sites: string[] = []): Promise<boolean> => {
    const roles = managers.roles();
    const admins = alive().filter(({ site }) => roles.get(site) === 'administrator');
    return any(admins, (to) => callsBack(to, sites));
  };

  return {
    manager,
    running() {
      const roles = managers.roles();
      return [...new Set(alive().flatMap(({ site }) => (roles.has(site) ? [] : site)))];
    },
    async missing(sites) {
      const [imported, syncers] = [importedSites(), alive()];
      const isBack = async (name: string): Promise<boolean> => {
        const ofSite = syncers.filter(({ site }) => site === name);
        return (
          imported.includes(name) ||
          Promise.race([any(ofSite, connects), setTimeout(roundMs, false)])
        );
      };
      const names = sites.map((site) => channels.presentName(site));
      const found = await Promise.all(names.map(isBack));
      const back = names.filter((_, at) => found[at]);
      if (back.length > 0) await manager(back);
      const isMissing = (name: string): boolean =>
        channels.roster.has(name) && (!back.includes(name) || awayForManager.includes(name));
      return sites.filter((site) => isMissing(channels.presentName(site)));
    },
  };
}

/** The side of the manager: sends a request to the calling syncer, in the way that a person's request would take. */
export function callBackHandler(
  channels: MemberChannels,
  sites: Pick<ManagedSites, 'reporters' | 'list'>,
  forwarder: Pick<Forwarder, 'send'>,
  closing: AbortSignal,
): handleUnaryCall<CallBackRequest, CallBackResponse> {
  return (call, callback) => {
    const { node, address, nonce } = call.request;
    const site = channels.roster.siteOf(channels.rootAt(call.getPeer())) ?? '';
    // A former address may work until gossip replaces it with a wrong one.
    const isKnown =
      sites.reporters(site).some((one) => one.node === node) &&
      channels
        .syncers()
        .some((to) => to.site === site && to.node === node && to.address === address);
    if (!isKnown) {
      callback({ code: status.FAILED_PRECONDITION });
      return;
    }
    const request = { site, node, request: Buffer.alloc(0), timeoutMs: callBackMs };
    const person = { name: nonce, via: 'local', role: 'viewer' };
    const asked = new Set(call.request.sites);
    const away = sites
      .list()
      .flatMap(({ name, connected }) => (!connected && asked.has(name) ? name : []));
    buffer(forwarder.send('whoAmI', request, person, closing)).then(
      () => callback(null, { away }),
      () => callback({ code: status.UNAVAILABLE }),
    );
  };
}
