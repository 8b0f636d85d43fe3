// What a manager knows of the sites that report to it. The last report of each is stored, so that a site which is away stays
// listed after a restart.

import { isRole } from '../../../../proto/control/roles.ts';
import {
  ManagedSite,
  type PortableSettings,
  type SiteReport,
} from '../../../../proto/gen/syncer/control/v1/control.ts';
import type { ReportRequest } from '../../../../proto/gen/syncer/manager/v1/manager.ts';
import { Emitter } from '../../../../proto/system/emitter.ts';
import type { StateStore } from '../../../store/ports.ts';
import { stateKeys } from '../../../store/state-keys.ts';
import { ClockSteps, Moment, type Clock } from '../../../support/clock.ts';
import { isHandshakeFailure } from '../../../support/handshake.ts';
import { heartbeatMs } from './reporter.ts';
import { acceptReport, asAway } from '../../../../proto/status/site-report.ts';

const prefix = stateKeys.managedSite;
const invitedPrefix = 'invited-at/';
/** For a stream that stays open and says nothing. A lost connection is noticed much sooner. */
const silenceMs = heartbeatMs * 1.5;
/** A smaller difference between the clocks may be the time on the way. */
const clockToleranceMs = 5_000;
/** A site that starts or stops fails requests for a moment, although it reports. */
const confirmFailureMs = 5_000;
const maxInvitations = 100;

/** The last word of one syncer. */
interface Heard {
  readonly node: string;
  readonly role: string;
  readonly report: SiteReport;
  readonly settings?: PortableSettings | undefined;
  readonly seenMs: number;
}

interface Stream {
  heard?: Heard;
  readonly cancel: () => void;
}

interface Site {
  /** By the root of each syncer. */
  readonly streams: Map<string, Stream>;
  last?: Omit<Heard, 'node'>;
  /** How requests have fared since its reports began. */
  requests?: 'answered' | Failing | undefined;
}

interface Failing {
  readonly detail: string;
  readonly since: Moment;
  /** From the first failure to the last. */
  readonly lastedMs: number;
  /** When the first one failed, monotonic. */
  readonly firstMs: number;
}

/** Returns the roots of a site that another manager may hold. */
type Untrusted = (site: string, ownInvitations: readonly string[]) => readonly string[];

export class ManagedSites {
  readonly #store: StateStore;
  readonly #clock: Clock;
  readonly #untrusted: Untrusted;
  /** By site: the ids of our invitations for its replicas. */
  readonly #invitations = new Map<string, readonly string[]>();
  readonly #clockSteps: ClockSteps;
  readonly #sites = new Map<string, Site>();
  readonly #changes = new Emitter();
  readonly onChange = this.#changes.on;

  constructor(
    store: StateStore,
    saved: ReadonlyMap<string, string>,
    clock: Clock,
    untrusted: Untrusted = () => [],
  ) {
    this.#untrusted = untrusted;
    this.#store = store;
    this.#clock = clock;
    this.#clockSteps = new ClockSteps(clock);
    for (const [key, value] of saved) {
      if (key.startsWith(invitedPrefix))
        this.#invitations.set(key.slice(invitedPrefix.length), value.split(' '));
      if (!key.startsWith(prefix)) continue;
      const { name, report, ...rest } = ManagedSite.decode(Buffer.from(value, 'base64'));
      if (report) this.#sites.set(name, { streams: new Map(), last: { ...rest, report } });
    }
  }

  list(): ManagedSite[] {
    this.#followClock();
    return [...this.#sites.keys()].sort().flatMap((name) => this.#view(name) ?? []);
  }

  /** Returns the syncers of a site that report now, the leader first. */
  reporters(name: string): readonly Heard[] {
    const leads = ({ node, report }: Heard): number =>
      Number(report.syncers.some((one) => one.node === node && one.leader));
    return [...(this.#sites.get(name)?.streams.values() ?? [])]
      .flatMap(({ heard }) => heard ?? [])
      .sort((one, other) => leads(other) - leads(one));
  }

  /** Takes the result of a request: answered, or why it has not reached the site. */
  noteRequest(name: string, failure?: string): void {
    const site = this.#sites.get(name);
    if (site === undefined || this.reporters(name).length === 0) return;
    const before = site.requests;
    if (failure === undefined && before === 'answered') return;
    const nowMs = this.#clock.monotonicMs();
    const { firstMs = nowMs, since = new Moment(this.#clock) } =
      typeof before === 'object' ? before : {};
    site.requests =
      failure === undefined
        ? 'answered'
        : { detail: failure, since, firstMs, lastedMs: nowMs - firstMs };
    this.#changes.emit();
  }

  /** Takes the ids of invitations that we have had made. The replicas that join with them may have our secrets. */
  noteInvitations(name: string, ids: readonly string[]): void {
    // A shorter id would stand for the invitations of others, too.
    const valid = ids.filter((id) => /^[\da-f]{8}$/.test(id));
    if (valid.length === 0) return;
    const all = [...(this.#invitations.get(name) ?? []), ...valid].slice(-maxInvitations);
    this.#invitations.set(name, all);
    this.#store.putState(invitedPrefix + name, all.join(' '));
  }

  /** Whether a site that reports should get a request now. The pauses double, because each attempt costs a handshake. */
  needsRequest(name: string): boolean {
    const requests = this.#sites.get(name)?.requests;
    if (typeof requests !== 'object') return requests === undefined;
    const { firstMs, lastedMs } = requests;
    return this.#clock.monotonicMs() - firstMs >= lastedMs + Math.min(lastedMs, heartbeatMs);
  }

  /** Takes the stream of one syncer, in place of its former one. Rejects if it breaks or is invalid. */
  async receive(
    from: { readonly site: string; readonly root: string },
    messages: AsyncIterable<ReportRequest>,
    cancel: () => void,
  ): Promise<void> {
    const site: Site = this.#sites.get(from.site) ?? { streams: new Map() };
    const stream: Stream = { cancel };
    this.#end(from.site, from.root);
    this.#sites.set(from.site, site);
    site.streams.set(from.root, stream);
    const isCurrent = (): boolean => site.streams.get(from.root) === stream;
    try {
      for await (const message of messages) {
        if (!isCurrent()) return;
        this.#followClock();
        const before = stream.heard;
        stream.heard = this.#read(message, before);
        const isNews = before === undefined || message.settings !== undefined;
        if (isNews) this.#remember(from.site, site, stream.heard);
        const isFailing = typeof site.requests === 'object';
        if (isNews || message.report !== undefined || message.role !== before.role || isFailing)
          this.#changes.emit();
      }
    } finally {
      if (isCurrent()) this.#end(from.site, from.root);
    }
  }

  /** By the wall clock, which also runs while a workstation sleeps. A sender whose stream is ended calls again. */
  endSilent(): void {
    const nowMs = this.#clock.nowMs();
    this.#endWhere(({ heard }) => Math.abs(nowMs - (heard?.seenMs ?? nowMs)) > silenceMs);
    this.#followClock();
  }

  endAll(): void {
    this.#endWhere(() => true);
  }

  forget(name: string): void {
    for (const root of this.#sites.get(name)?.streams.keys() ?? []) this.#end(name, root);
    if (this.#invitations.delete(name)) this.#store.deleteState(invitedPrefix + name);
    if (!this.#sites.delete(name)) return;
    this.#store.deleteState(prefix + name);
    this.#changes.emit();
  }

  #view(name: string): ManagedSite | undefined {
    const reporters = this.reporters(name);
    // Followers are upgraded first, and their leader does not learn of a failure.
    const heard =
      reporters.find(({ report }) =>
        report.conditions.some(({ code }) => code === 'upgrade-undone'),
      ) ?? reporters[0];
    if (heard !== undefined) {
      const { role, report, settings } = heard;
      const trustedSyncers = this.#trustedAt(name);
      const seenMs = this.#clock.nowMs();
      return {
        name,
        role,
        report,
        ...(settings && { settings }),
        connected: true,
        seenMs,
        trustedSyncers,
        ...this.#requestsAt(name),
      };
    }
    const last = this.#sites.get(name)?.last;
    if (last === undefined) return undefined;
    const { role, seenMs, report, settings } = last;
    const known = { name, role, report, ...(settings && { settings }) };
    return asAway({ ...known, connected: true, seenMs, trustedSyncers: [] });
  }

  #requestsAt(name: string): Pick<ManagedSite, 'answers' | 'requestFailure'> {
    const requests = this.#sites.get(name)?.requests;
    if (typeof requests !== 'object' || requests.lastedMs < confirmFailureMs)
      return { answers: requests === 'answered' };
    const { detail, since } = requests;
    const cause = isHandshakeFailure(detail) ? 'handshake' : 'other';
    // The stream of a machine that has just died is still open.
    const isAlive =
      cause === 'handshake' || this.reporters(name).some(({ seenMs }) => seenMs > since.dateMs);
    if (!isAlive) return { answers: false };
    return { answers: false, requestFailure: { cause, detail, sinceMs: since.dateMs } };
  }

  #trustedAt(name: string): string[] {
    const streams = [...(this.#sites.get(name)?.streams ?? [])];
    if (streams.every(([, { heard }]) => heard?.report.syncers.length === 1)) return [];
    const roots = this.#untrusted(name, this.#invitations.get(name) ?? []);
    // A syncer names itself, so it may claim the name of another.
    const claimed = streams.flatMap(([root, { heard }]) =>
      roots.includes(root) ? heard?.node : [],
    );
    return streams.flatMap(([, { heard }]) =>
      heard && !claimed.includes(heard.node) ? heard.node : [],
    );
  }

  #read(message: ReportRequest, before?: Heard): Heard {
    const { nowMs, node, role, report, samePeers, settings = before?.settings } = message;
    const seenMs = this.#clock.nowMs();
    if (!isRole(role)) throw new Error('a report names no role');
    if (report === undefined) {
      if (before === undefined) throw new Error('the first message has no report');
      return { ...before, role, settings, seenMs };
    }
    const behindMs = Math.abs(seenMs - nowMs) > clockToleranceMs ? seenMs - nowMs : 0;
    const accepted = acceptReport(report, behindMs);
    const peers = samePeers ? (before?.report.peers ?? []) : accepted.peers;
    return { node, role, settings, seenMs, report: { ...accepted, peers } };
  }

  #followClock(): void {
    const redate = this.#clockSteps.take();
    if (redate === undefined) return;
    const moved = <Said extends Omit<Heard, 'node'>>(said: Said): Said => {
      const seenMs = redate(said.seenMs);
      return { ...said, seenMs, report: acceptReport(said.report, seenMs - said.seenMs) };
    };
    for (const [name, site] of this.#sites) {
      for (const stream of site.streams.values())
        if (stream.heard) stream.heard = moved(stream.heard);
      if (site.last !== undefined) this.#remember(name, site, moved(site.last));
    }
  }

  #endWhere(isOver: (stream: Stream) => boolean): void {
    for (const [name, { streams }] of this.#sites) {
      for (const [root, stream] of streams) if (isOver(stream)) this.#end(name, root);
    }
  }

  #end(name: string, root: string): void {
    const site = this.#sites.get(name);
    const stream = site?.streams.get(root);
    if (site === undefined || stream === undefined) return;
    site.streams.delete(root);
    if (site.streams.size === 0) site.requests = undefined;
    stream.cancel();
    if (stream.heard !== undefined) this.#remember(name, site, stream.heard);
    this.#changes.emit();
  }

  #remember(name: string, site: Site, heard: Omit<Heard, 'node'>): void {
    site.last = heard;
    const bytes = ManagedSite.encode({
      ...heard,
      name,
      connected: false,
      trustedSyncers: [],
    }).finish();
    this.#store.putState(prefix + name, Buffer.from(bytes).toString('base64'));
  }
}
