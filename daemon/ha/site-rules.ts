// Shares the rules of a site between its replicas, as one value among the overrides in etcd (store/etcd/overrides.ts).
// Beside it, each replica reports in which keys its own settings differ.

import { randomUUID } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { SyncerError } from '../../proto/errors.ts';
import { keepLevel } from '../config/migration.ts';
import {
  differingKeys,
  pickValues,
  stricterValues,
  type RuleValues,
} from '../config/rule-values.ts';
import { siteRulesSchema, type SiteRules } from '../store/data-dir/rules-schema.ts';
import type { Rule } from '../model/rules.ts';
import {
  overridesPrefix,
  type EtcdOverrides,
  type OverrideExtension,
} from '../store/etcd/overrides.ts';
import type { Clock } from '../support/clock.ts';
import type { EtcdEntry, EtcdKv } from '../support/etcd/kv.ts';
import { grpcReason } from '../support/grpc-reason.ts';
import type { Logger } from '../support/logger.ts';
import type { RuleSharing, ActiveRules } from '../config/live/active-rules.ts';
import { readTerm } from './election/leader-values.ts';
import { epochKey } from './election/terms.ts';

const rulesKey = 'rules';
const reportPrefix = 'rules-differ/';
/** How long a replica waits for the others to report. One that has not by then is cut off. */
const reportTimeoutMs = 10_000;
/** Once this many replicas have reported, the settings of a new one no longer count. */
const initialReplicas = 3;
/** Longer values are compressed, because etcd accepts 1.5 MiB. */
const maxUncompressedLength = 65_536;

export interface SiteRulesOptions {
  readonly node: string;
  readonly overrides: EtcdOverrides;
  readonly rules: ActiveRules;
  /** The names of the syncers of this site that are alive. */
  readonly replicas: () => readonly string[];
  /** The syncer in single mode that the replicas will replace, if any. */
  readonly single: () => string | undefined;
  /** Returns rules that withhold what the former leader withheld (sync/export/inferred-rules.ts). */
  readonly withheld: () => readonly Rule[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** From now on, `rules` follows the site, and shares its changes. */
export function shareRules(options: SiteRulesOptions): void {
  const sharing = new SiteRulesSharing(options);
  options.overrides.extendWith(sharing);
  options.rules.shareWith(sharing);
}

/** Returns the rules in etcd, if there are any. Rejects with `cluster.rules-unshared`. */
export async function readSiteRules(etcd: EtcdKv): Promise<SiteRules | undefined> {
  const { entry } = await orUnshared(etcd.get(overridesPrefix + rulesKey));
  return decode(entry && Buffer.from(entry.value).toString());
}

class SiteRulesSharing implements OverrideExtension, RuleSharing {
  readonly #options: SiteRulesOptions;
  /** The value in etcd at the last reading. `site` is missing if there is none, or it is damaged. */
  #stored: { readonly text?: string | undefined; readonly site?: SiteRules | undefined } = {};
  /** When this replica had first offered its rules and reported, on the monotonic clock. */
  #joinedMs: number | undefined;
  #hasWaited = false;
  #isUnreadable = false;

  constructor(options: SiteRulesOptions) {
    this.#options = options;
  }

  /** The first leader waits a moment for the others, whose rules may take precedence. */
  get isCurrent(): boolean {
    if (this.#joinedMs === undefined || this.#isUnreadable) return false;
    const isAwaiting = this.#options.rules.site?.awaited !== undefined;
    this.#hasWaited ||= isAwaiting || this.#isOverdue || this.#unreported().length === 0;
    return this.#hasWaited;
  }

  status(): ReturnType<RuleSharing['status']> {
    const { overrides, node } = this.#options;
    const others = this.#options.replicas().filter((name) => name !== node);
    return {
      otherFiles: others.filter((name) => (overrides.shared.get(reportPrefix + name) ?? '') !== ''),
      isUnreadable: this.#isUnreadable,
    };
  }

  changed(): void {
    const text = this.#options.overrides.shared.get(rulesKey);
    if (text !== this.#stored.text) this.#stored = { text, site: decode(text) };
    if (this.#joinedMs !== undefined) this.#adopt();
  }

  leads(): void {
    const { rules, logger } = this.#options;
    const { site } = rules;
    if (site?.awaited === undefined || site.awaited.withheld !== undefined) return;
    const { node } = site.awaited;
    const withheld = [...this.#options.withheld()];
    // `maintain` writes it to etcd, because its revision is higher.
    rules.adopt({ ...site, revision: site.revision + 1, awaited: { node, withheld } });
    if (withheld.length === 0) return;
    const services = withheld.slice(0, 100).map(({ match }) => match.service);
    logger.warn({ services }, `services stay withheld until the rules of ${node} are known`);
  }

  async maintain(etcd: EtcdKv): Promise<void> {
    const { overrides, rules, node, clock } = this.#options;
    const former = await this.#formerLeader(etcd);
    const { text, site: stored } = this.#stored;
    const wanted = this.#awaiting(this.#preferred(stored, former), former);
    if (wanted !== stored && !(await overrides.replace(rulesKey, text, encode(wanted)))) {
      throw new Error('another replica has changed the rules');
    }
    this.#adopt();
    if (this.#joinedMs === undefined && !this.#isUnreadable) await rules.takeExport();
    const [key, report] = [reportPrefix + node, rules.overridden.join()];
    const reported = overrides.shared.get(key);
    if (reported !== report) await overrides.replace(key, reported, report);
    this.#joinedMs ??= clock.monotonicMs();
  }

  async refresh(): Promise<void> {
    await orUnshared(this.#options.overrides.refresh());
    if (this.#joinedMs === undefined) throw unshared('this replica is still starting');
    if (this.#isUnreadable) throw unshared('the rules of the site need a newer version');
  }

  async publish(site: SiteRules): Promise<void> {
    const { text, site: stored } = this.#stored;
    const isNext = site.revision > (stored?.revision ?? 0);
    if (
      !isNext ||
      !(await orUnshared(this.#options.overrides.replace(rulesKey, text, encode(site))))
    ) {
      throw unshared('another replica has changed the rules at the same time');
    }
    this.#adopt();
  }

  get #isOverdue(): boolean {
    return this.#options.clock.monotonicMs() - (this.#joinedMs ?? Infinity) >= reportTimeoutMs;
  }

  #hasReported(node: string): boolean {
    return this.#options.overrides.shared.has(reportPrefix + node);
  }

  #unreported(): readonly string[] {
    return this.#options.replicas().filter((name) => !this.#hasReported(name));
  }

  /** Applies the rules in etcd, unless ours take precedence. */
  #adopt(): void {
    const { site } = this.#stored;
    if (site === undefined || this.#remembered(site) !== undefined) return;
    this.#isUnreadable = !this.#options.rules.adopt(site);
  }

  /** Returns the syncer that led last, if its rules were never shared. */
  async #formerLeader(etcd: EtcdKv): Promise<string | undefined> {
    const single = this.#options.single();
    if (single !== undefined) return single;
    if (this.#joinedMs !== undefined && this.#unreported().length === 0) return undefined;
    const { entry } = await etcd.get(epochKey);
    const node = entry && nodeOfTerm(entry);
    if (node === undefined || this.#hasReported(node)) return undefined;
    // A replica reports before it leads, but the watch may not have delivered its report yet.
    await this.#options.overrides.refresh();
    return this.#hasReported(node) ? undefined : node;
  }

  /** Returns the rules that we remember, if they are newer than those in etcd: it was lost, or restored. */
  #remembered(stored: SiteRules): SiteRules | undefined {
    const { site } = this.#options.rules;
    return site?.id === stored.id && site.revision > stored.revision ? site : undefined;
  }

  /** Returns the rules that the site should have: those in etcd, or ours. */
  #preferred(stored: SiteRules | undefined, former: string | undefined): SiteRules {
    const { node, rules, overrides } = this.#options;
    const known = rules.site;
    const { values } = rules;
    if (stored === undefined) {
      const isFromLeader = former === node;
      return known ?? { values, id: randomUUID(), revision: 1, isFromLeader, decided: [], node };
    }
    const revised = (ours: RuleValues): SiteRules => ({
      ...stored,
      values: keepLevel({ ...ours, ...pickValues(stored.values, stored.decided) }, stored.values),
      revision: Math.max(stored.revision, known?.id === stored.id ? known.revision : 0) + 1,
      node,
    });
    const isJoining = this.#joinedMs === undefined;
    if (stored.awaited?.node === node || (isJoining && former === node)) {
      const ours = stored.isFromLeader ? stricterValues(stored.values, values) : values;
      const { awaited: _over, ...site } = revised(ours);
      return { ...site, isFromLeader: true };
    }
    const reports = [...overrides.shared.keys()].filter((key) => key.startsWith(reportPrefix));
    const isInitial = isJoining && !this.#hasReported(node) && reports.length < initialReplicas;
    if (!isInitial || stored.isFromLeader || known?.id === stored.id) {
      return this.#remembered(stored) ?? stored;
    }
    // etcd was lost, and a new replica was the first in the new one.
    if (known !== undefined && stored.decided.length === 0) return known;
    const site = revised(stricterValues(stored.values, values));
    return differingKeys(site.values, stored.values).length === 0 ? stored : site;
  }

  /** Notes that the rules of the former leader take precedence once it has become a replica of this version. */
  #awaiting(site: SiteRules, former: string | undefined): SiteRules {
    const { node, single } = this.#options;
    if (former === undefined || former === node || former === site.awaited?.node) return site;
    const next = { ...site, revision: site.revision + 1, awaited: { node: former } };
    // The rules of a single syncer replace those of an earlier cluster.
    if (former === single()) return { ...next, decided: [], isFromLeader: false };
    return site.awaited === undefined ? next : site;
  }
}

function nodeOfTerm(entry: EtcdEntry): string | undefined {
  try {
    return readTerm(entry).node;
  } catch {
    // No syncer wrote it. The election reports that, but only once this replica may campaign.
    return undefined;
  }
}

function encode(site: SiteRules): string {
  const text = JSON.stringify(site);
  return text.length <= maxUncompressedLength ? text : gzipSync(text).toString('base64');
}

function decode(text: string | undefined): SiteRules | undefined {
  if (text === undefined) return undefined;
  try {
    const json = text.startsWith('{') ? text : gunzipSync(Buffer.from(text, 'base64')).toString();
    return siteRulesSchema.parse(JSON.parse(json));
  } catch {
    return undefined;
  }
}

function unshared(reason: string, cause?: unknown): SyncerError {
  return new SyncerError('cluster.rules-unshared', { reason }, cause);
}

async function orUnshared<T>(request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (cause) {
    throw unshared(grpcReason(cause), cause);
  }
}
