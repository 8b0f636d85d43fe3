// Gossip without the syncers that wait to be admitted. They stay members, so that they can be named.

import type { Logger } from '../../support/logger.ts';
import { withInfo } from '../directory/members.ts';
import { readTags } from '../directory/tags.ts';
import type { Member } from '../directory/types.ts';
import type { GossipPool, PoolEvent, PoolMember } from '../gossip/pool.ts';
import { createPoolEvents } from '../gossip/worker/pool-events.ts';
import type { AdmittedHosts } from './admitted-hosts.ts';

export interface AdmittedGossip extends GossipPool {
  /** The members that `members` leaves out. */
  hidden(): readonly Member[];
  /** Whether a member that is not admitted hears our queries, and could forge answers. Serf agents count too. */
  hasStrangers(): boolean;
}

type Hosts = Pick<AdmittedHosts, 'isOpen' | 'admits' | 'see' | 'onChange'>;

export function admittedGossip(gossip: GossipPool, hosts: Hosts, logger: Logger): AdmittedGossip {
  const { node } = gossip;
  const events = createPoolEvents(logger);
  /** By member: whether its last event was hidden from the listeners. */
  const wasHidden = new Map<string, boolean>();

  const isStranger = ({ name, address }: PoolMember): boolean =>
    name !== node && !hosts.admits(address);
  const isHidden = (one: PoolMember): boolean => isStranger(one) && readTags(one) !== undefined;
  const alive = () => gossip.members().filter(({ status }) => status === 'alive');
  const ownHost = () => gossip.members().find(({ name }) => name === node)?.address;
  const hasStrangers = (): boolean => alive().some(isStranger);
  const otherSyncers = () =>
    alive().flatMap((one) => {
      const site = one.name === node ? undefined : readTags(one)?.cluster;
      return site === undefined ? [] : { site, host: one.address };
    });

  /** Tells the listeners of a member that they may now see, or no longer see. */
  const reveal = (member: PoolMember): void => {
    const isNow = isHidden(member);
    if ((wasHidden.get(member.name) ?? isNow) === isNow) return;
    wasHidden.set(member.name, isNow);
    const type = member.status === 'alive' ? 'member-joined' : 'member-updated';
    events.emit({ type: isNow ? 'member-reaped' : type, member });
  };

  hosts.onChange(() => gossip.members().forEach(reveal));
  gossip.onEvent((event) => {
    if (event.type === 'name-conflict' && !hosts.admits(event.other.address)) return;
    if ('member' in event && isWithheld(event)) return;
    events.emit(event);
  });

  function isWithheld({ type, member }: Extract<PoolEvent, { member: unknown }>): boolean {
    if (hosts.isOpen) hosts.see(otherSyncers(), ownHost());
    const isNow = isHidden(member);
    if (isNow) reveal(member);
    if (type === 'member-reaped') wasHidden.delete(member.name);
    else wasHidden.set(member.name, isNow);
    return isNow;
  }

  return {
    node,
    hasStrangers,
    hidden: () => gossip.members().filter(isHidden).map(withInfo),
    members: () => gossip.members().filter((one) => !isHidden(one)),
    onEvent: events.on,
    answer(name, handler) {
      gossip.answer(name, (query) => {
        const { replyHost = '', isRelayed = false } = query;
        const isAdmitted = replyHost === ownHost() || hosts.admits(replyHost);
        // Any member may be chosen to relay the answer.
        return isAdmitted && !(isRelayed && hasStrangers()) ? handler(query) : undefined;
      });
    },
    start: () => gossip.start(),
    join: (addresses) => gossip.join(addresses),
    leave: () => gossip.leave(),
    close: () => gossip.close(),
    forceLeave: (name, prune) => gossip.forceLeave(name, prune),
    ping: (name, address, timeoutMs) => gossip.ping(name, address, timeoutMs),
    setTags: (tags) => gossip.setTags(tags),
    sendEvent: (name, payload, coalesce) => gossip.sendEvent(name, payload, coalesce),
    query: (name, payload, options) => gossip.query(name, payload, options),
    keys: (operation, key) => gossip.keys(operation, key),
    setKeys: (keys, plain) => gossip.setKeys(keys, plain),
    stats: () => gossip.stats(),
  };
}
