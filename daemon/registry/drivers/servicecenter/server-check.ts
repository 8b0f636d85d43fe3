// Slow checks in addition to the feed. They read the dump, because finds do not show tags and
// summaries, and compare its keys with the view. They also check whether the registry's other
// addresses give the same answers (§11, §12).

import type { ServiceCenterApi } from './api.ts';
import { isOfMongo, tenantsIn } from './details.ts';
import type { ServiceCenterSettings } from './options.ts';
import type { TenantReader } from './tenant-reader.ts';
import { AnswerError } from '../../http/json.ts';

/** With more instances, a dump costs more than it is worth (§11: 10,000 take 6.6 MB). */
const dumpLimit = 10_000;
/** Dumps may take a hundredth of the time. */
const dumpFactor = 100;
const shortestDumpMs = 2_000;
/** A dump that was refused or useless is requested again after this time, because rights and servers change. */
const againMs = 600_000;
/**
 * If addresses differ, they are compared again after this time, before the difference is reported.
 */
const secondLookMs = 1_500;
/** How many tenants to name. */
const mostTenants = 10;

export interface ServerCheck {
  /**
   * Does the checks that are due. Failed ones are repeated later, because the rounds report the
   * condition of the registry.
   */
  look(cache: boolean): Promise<void>;
  /** How the addresses differ. `undefined` if they do not, or if only one is configured. */
  readonly nodesDiffer: string | undefined;
  readonly usesDump: boolean;
  /**
   * True if the dump was empty twice although the registry has services. Then its cache is
   * disabled, and its answers may be outdated (§12). 2.x does not report this anywhere else.
   */
  readonly cacheSeemsOff: boolean;
  readonly findings: Readonly<Record<string, string>>;
}

/** Returns the audit of all tenants. */
export function createServerCheck(
  api: ServiceCenterApi,
  settings: Pick<ServiceCenterSettings, 'auditMs' | 'addresses'>,
  readers: readonly TenantReader[],
  now: () => number,
  address: () => string,
): ServerCheck {
  /** Why the dump cannot be used. Empty if it can. */
  let unusable = '';
  let dumpMs = 0;
  let dumpedAtMs = -Infinity;
  let comparedAtMs = now() - settings.auditMs + shortestDumpMs;
  /** What differed in the last comparison. */
  let suspected: ReadonlySet<string> = new Set();
  let nodesDiffer: string | undefined;
  let size = 0;
  let emptyDumps = 0;
  /** Tenants with services that are not in the settings. */
  let otherTenants: readonly string[] = [];

  const dumpWanted = (cache: boolean): boolean => {
    size = readers.reduce((sum, { view }) => sum + view.size, 0);
    return cache && size <= dumpLimit;
  };

  const readDump = async (): Promise<void> => {
    const startMs = now();
    const dump = await api.dump();
    dumpedAtMs = now();
    dumpMs = dumpedAtMs - startMs;
    if (!dump.ok) {
      // We have no administrator rights, or this release has no dump. The sweep works without it.
      if (dump.error.kind === 'refused' && dump.error.status < 500) {
        unusable = `refused: HTTP ${dump.error.status} ${dump.error.code}`.trim();
      }
      return;
    }
    const holdsSomething = readers.some(({ view }) => view.services.size > 0);
    const isEmpty = Object.keys(dump.value).length === 0;
    emptyDumps = isEmpty && holdsSomething ? emptyDumps + 1 : 0;
    if (isEmpty && holdsSomething) return;
    try {
      unusable = isOfMongo(dump.value) ? 'without tags, as with every MongoDB' : '';
      if (unusable === '') for (const reader of readers) reader.takeDump(dump.value);
      const read = new Set(
        readers.map(({ view: { tenant } }) => `${tenant.domain}/${tenant.project}`),
      );
      otherTenants = [...tenantsIn(dump.value)].filter((tenant) => !read.has(tenant));
    } catch (error) {
      if (!(error instanceof AnswerError)) throw error;
      unusable = `refused: ${error.message}`;
    }
  };

  const compareNodes = async (): Promise<void> => {
    const { parts = [], detail } = (await firstDifference()) ?? {};
    // A service that differs once may be a change between both lists, but not the same one twice.
    nodesDiffer = parts.some((part) => suspected.has(part)) ? detail : undefined;
    const isFirst = suspected.size === 0 && parts.length > 0;
    suspected = new Set(isFirst || nodesDiffer !== undefined ? parts : []);
    comparedAtMs = isFirst ? now() - settings.auditMs + secondLookMs : now();
  };

  const firstDifference = async (): Promise<
    { readonly parts: readonly string[]; readonly detail: string } | undefined
  > => {
    for (const other of settings.addresses) {
      if (other === address()) continue;
      for (const { view } of readers) {
        const here = await api.listServices(view.tenant, address());
        const there = await api.listServices(view.tenant, other);
        if (!here.ok || !there.ok) continue;
        const parts = apartIn(here.value, there.value);
        if (parts.length > 0) {
          const detail = `${other} and ${address()} differ in ${parts.length} services`;
          return { parts, detail };
        }
        const counts = await instanceCounts(view.tenant, other);
        if (counts === undefined) continue;
        const off = Math.abs(counts.here - counts.there);
        if (off > Math.max(5, counts.here / 10)) {
          const detail = `${other} has ${counts.there} instances, ${address()} has ${counts.here}`;
          return { parts: [`instances ${other}`], detail };
        }
      }
    }
    return undefined;
  };

  const instanceCounts = async (
    tenant: TenantReader['view']['tenant'],
    other: string,
  ): Promise<{ here: number; there: number } | undefined> => {
    const here = await api.statistics(tenant, address());
    const there = await api.statistics(tenant, other);
    if (!here.ok || !there.ok) return undefined;
    return { here: here.value.instances, there: there.value.instances };
  };

  return {
    async look(cache) {
      const usualMs = Math.min(settings.auditMs, Math.max(shortestDumpMs, dumpMs * dumpFactor));
      const waitMs = unusable === '' ? usualMs : againMs;
      if (dumpWanted(cache) && now() - dumpedAtMs >= waitMs) {
        await readDump();
      }
      if (settings.addresses.length > 1 && now() - comparedAtMs >= settings.auditMs) {
        await compareNodes();
      }
    },
    get nodesDiffer() {
      return nodesDiffer;
    },
    get cacheSeemsOff() {
      return emptyDumps >= 2;
    },
    get usesDump() {
      return unusable === '' && size <= dumpLimit;
    },
    get findings() {
      return {
        'change-feed': 'batch find with revisions',
        ...(emptyDumps >= 2
          ? { cache: 'off, as its empty dump says: every read goes past it' }
          : {}),
        dump: size > dumpLimit ? `not read above ${dumpLimit} instances` : unusable || 'read',
        ...(otherTenants.length === 0
          ? {}
          : { 'other-tenants': otherTenants.slice(0, mostTenants).join(', ') }),
      };
    },
  };
}

/** Returns the ids of services that only one of the lists contains. */
function apartIn(
  here: readonly { readonly serviceId: string }[],
  there: readonly { readonly serviceId: string }[],
): readonly string[] {
  const [ours, theirs] = [here, there].map((list) => list.map(({ serviceId }) => serviceId));
  const without = (
    ids: readonly string[] = [],
    others: readonly string[] = [],
  ): readonly string[] => {
    const known = new Set(others);
    return ids.filter((id) => !known.has(id));
  };
  return [...without(ours, theirs), ...without(theirs, ours)];
}
