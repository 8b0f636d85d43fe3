// Proposes rules with another address for a site whose copies are all unreachable, because then the
// route is the problem.

import { stringify } from 'yaml';
import { isIPv4 } from 'node:net';
import type { RewriteProposal } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { InstanceRow, PeerStatus } from '../../sync/types.ts';
import { hostOf, isLocalHost } from '../../sync/rules/address-scope.ts';

/** How many copies must have been tried in vain if there are more of them. */
const enough = 3;
/** The most networks in one proposal. */
const networksNamed = 4;

/** The unreachable copies of a site. */
export class Unreachable {
  readonly hosts = new Set<string>();
  /** Those that stand here, and those that were tried because their addresses do not rule them out. */
  present = 0;
  tried = 0;

  add({ instance, state }: Pick<InstanceRow, 'instance' | 'state'>): void {
    const hosts = instance.endpoints.map(hostOf);
    for (const host of hosts) this.hosts.add(host);
    if (state !== 'left-out') this.present += 1;
    if (!hosts.every(isLocalHost)) this.tried += 1;
  }
}

/** Returns a proposal for a site, if it has copies and none of those that were checked can be reached. */
export function proposeRewrites(
  { cluster, copies, answered = 0 }: Pick<PeerStatus, 'cluster' | 'copies' | 'answered'>,
  { hosts, present, tried }: Unreachable,
): RewriteProposal | undefined {
  // A few local addresses say nothing about copies that have not been tried yet.
  const isRoute = tried >= enough || present >= copies;
  if (answered > 0 || hosts.size === 0 || !isRoute) return undefined;
  return proposalFor(cluster, networksOf(hosts));
}

export function proposalFor(site: string, networks: readonly string[]): RewriteProposal {
  return { cluster: site, rules: stringify({ import: [ruleOf(site, networks)] }) };
}

/** Returns the same rule in one line, for a sentence. */
export function rewriteRuleLine(site: string, networks: readonly string[]): string {
  return stringify(ruleOf(site, networks), { collectionStyle: 'flow', lineWidth: 0 }).trim();
}

export function networksOf(hosts: Iterable<string>): readonly string[] {
  return [...new Set(Array.from(hosts, networkOf))].slice(0, networksNamed);
}

function ruleOf(site: string, networks: readonly string[]): object {
  const endpoints = networks.map((from) => ({ from, to: 'GATEWAY' }));
  return { match: { cluster: site }, action: 'include', endpoints };
}

function networkOf(host: string): string {
  if (!isIPv4(host)) return host;
  const [first, second] = host.split('.');
  return host.startsWith('127.') ? '127.0.0.0/8' : `${first}.${second}.0.0/16`;
}
