// A model of a pool of hubs and edges, which computes what its sites report to a workstation after each failure.

import {
  State,
  type Condition,
  type ManagedSite,
  type Peer,
} from '../gen/syncer/control/v1/control.ts';
import { fleetSites } from './fleet.ts';
import type { FleetSite } from './fleet-site.ts';
import { asAway, siteReport } from './site-report.ts';
import { conditionOf, nowMs, peerOf, stateOf } from './state.fixture.ts';

export type Injected =
  | { readonly kind: 'dead' | 'stopped' | 'registry' | 'paused'; readonly site: string }
  /** The line between the site and the first hub. */
  | { readonly kind: 'line'; readonly site: string }
  | { readonly kind: 'workstation'; readonly site: '' };

export interface Shape {
  readonly hubs: number;
  readonly edges: number;
  /** Whether the sites can connect to the workstation. Otherwise it dials a hub. */
  readonly isDialable: boolean;
}

export class FailingPool {
  readonly hubs: readonly string[];
  readonly sites: readonly string[];
  readonly #isDialable: boolean;
  readonly #injected: Injected[] = [];
  readonly #managed = new Map<string, ManagedSite>();
  readonly #relays = new Map<string, string | undefined>();
  readonly #lostMs = new Map<string, number>();
  /** Each failure comes five minutes after the last one, the first at 16:42. */
  #nowMs = nowMs - 900_000;

  constructor({ hubs, edges, isDialable }: Shape) {
    this.hubs = ['hub', 'hub-2'].slice(0, hubs);
    this.sites = [...this.hubs, ...Array.from({ length: edges }, (_, at) => `lab-${at + 1}`)];
    this.#isDialable = isDialable;
    this.#report();
  }

  inject(failure: Injected): this {
    this.#nowMs += 300_000;
    this.#injected.push(failure);
    this.#report();
    return this;
  }

  reports(site: string): boolean {
    if (this.#has('workstation', '') || !this.#runs(site)) return false;
    const uplink = this.hubs.find((hub) => this.#runs(hub));
    return this.#isDialable || (uplink !== undefined && this.#areConnected(site, uplink));
  }

  /** The hub that an edge is connected to now, or the site itself if it is a hub. */
  hubOf(site: string): string | undefined {
    if (this.hubs.includes(site)) return site;
    return this.hubs.find((hub, at) => this.#runs(hub) && (at > 0 || !this.#has('line', site)));
  }

  fleet(): readonly FleetSite[] {
    const statusOf = (site: string): string =>
      this.reports(site) ? 'alive' : this.#lostMs.has(`ops ${site} left`) ? 'left' : 'failed';
    const state = State.fromPartial({
      identity: { cluster: 'ops', dialsOut: !this.#isDialable },
      registry: { kind: 'none' },
      pool: { sites: [...this.sites] },
      members: {
        members: this.sites.map((cluster) => ({
          cluster,
          status: statusOf(cluster),
          sinceMs: this.#lostMs.get(`ops ${cluster} left`) ?? 0,
        })),
      },
    });
    return fleetSites([...this.#managed.values()], state);
  }

  #has(kind: Injected['kind'], site: string): boolean {
    return this.#injected.some((one) => one.kind === kind && one.site === site);
  }

  #runs(site: string): boolean {
    return !this.#has('dead', site) && !this.#has('stopped', site);
  }

  #areConnected(a: string, b: string): boolean {
    const [one, other] = [this.hubOf(a), this.hubOf(b)];
    if (!this.#runs(a) || !this.#runs(b) || one === undefined || other === undefined) return false;
    return one === other || !this.#has('line', 'hub-2');
  }

  /** Only who was connected at that moment learns that a site has stopped. */
  #absence(site: string, other: string): { readonly isStop: boolean; readonly sinceMs: number } {
    const key = `${site} ${other}`;
    if (!this.#lostMs.has(key)) {
      this.#lostMs.set(key, this.#nowMs);
      if (this.#has('stopped', other)) this.#lostMs.set(`${key} left`, this.#nowMs);
    }
    return { isStop: this.#lostMs.has(`${key} left`), sinceMs: this.#lostMs.get(key) ?? 0 };
  }

  #report(): void {
    for (const name of this.sites) {
      const report = this.#reportOf(name);
      const last = this.#managed.get(name);
      if (this.reports(name)) {
        const facts = { role: 'administrator', trustedSyncers: [] };
        this.#managed.set(name, { name, report, ...facts, connected: true, seenMs: this.#nowMs });
      } else if (last?.connected === true) {
        this.#absence('ops', name);
        this.#managed.set(name, asAway({ ...last, seenMs: this.#nowMs }));
      }
    }
  }

  #reportOf(site: string): ManagedSite['report'] {
    const conditions: Condition[] = [];
    if (this.#has('registry', site)) conditions.push(conditionOf('registry-unreachable', 'there'));
    if (this.#has('paused', site)) conditions.push(conditionOf('paused-all'));
    const others = this.sites.filter((other) => other !== site);
    const peers = others.map((other): Peer => {
      const key = `${site} ${other}`;
      if (this.#areConnected(site, other)) {
        const relay = [this.hubOf(site), this.hubOf(other)].find(
          (hub) => hub !== site && hub !== other,
        );
        this.#relays.set(key, relay);
        const isDown = this.#has('registry', other);
        if (isDown) conditions.push(conditionOf('peer-origin-unknown', other));
        const origin = { originHealth: 'unknown', originReason: 'unreachable: refused' };
        return peerOf(other, { relay, ...(isDown && origin) });
      }
      const { isStop, sinceMs } = this.#absence(site, other);
      conditions.push({ ...conditionOf(isStop ? 'peer-left' : 'peer-silent', other), sinceMs });
      return peerOf(other, {
        link: isStop ? 'left' : 'silent',
        relay: this.#relays.get(key),
      });
    });
    const pausing = others.filter((other) => this.#has('paused', other));
    const outward = Object.fromEntries(pausing.map((other) => [other, 'paused']));
    const report = siteReport(stateOf({ peers, conditions, outward }));
    return { ...report, dialsOut: !this.hubs.includes(site) };
  }
}
