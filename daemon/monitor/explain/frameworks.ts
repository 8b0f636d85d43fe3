// What keeps the framework of a caller from calling a service that has copies. Each check reads the table in
// model/frameworks.ts, and names no framework itself. Pure.

import type { FrameworkFinding } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import {
  frameworkOf,
  hasFixedContracts,
  hasPublicKey,
  type Framework,
} from '../../model/frameworks.ts';
import { serviceTitle, type Service } from '../../model/service.ts';
import type { FrameworkFacts, InstanceRow } from '../../sync/types.ts';
import { answer, type Answer } from './answer.ts';
import type { Site } from './facts.ts';
import { endpointOf, isPrivate } from './present.ts';
import { compareVersions } from '../../../proto/versions.ts';

/** An instance that the registry lists. */
interface Listed {
  readonly row: InstanceRow;
  readonly version: FrameworkFacts['versions'][number];
  readonly offer: Listed['version']['offers'][number] | undefined;
  readonly isCopy: boolean;
  readonly isUp: boolean;
  /** A copy whose address is known not to work from here. */
  readonly isDead: boolean;
}

interface Caller {
  readonly framework: Framework;
  readonly version: string;
  readonly hasKey: boolean;
}

/** The copy that is the cause. Calls may work despite an uncertain one, by settings that no registry shows. */
interface Hit {
  readonly copy: Listed | undefined;
  readonly isCertain: boolean;
}

type Check = (listed: readonly Listed[], caller: Caller) => Hit | undefined;

/** By cause, the gravest first. The causes are stable, and have their texts in `why.framework`. */
const checks = {
  'unreadable-status': (listed, { framework }) =>
    certain(
      listed.find(
        ({ isCopy, row }) => isCopy && row.instance.status === framework.unreadableStatus,
      ),
    ),

  'no-endpoint'(listed, { framework }) {
    const { schemes, ignoresSchemes } = framework;
    const up = calledBy(framework, listed).filter(({ row }) => row.instance.endpoints.length > 0);
    const unfit = up.filter(({ row }) =>
      row.instance.endpoints.every(
        (endpoint) => !schemes.includes(endpoint.split(':', 1)[0] ?? ''),
      ),
    );
    return ignoresSchemes || unfit.length === up.length ? certain(firstCopy(unfit)) : undefined;
  },

  'no-contract'(listed, { framework }) {
    if (framework.contractFrom !== 'registry') return undefined;
    return certain(ifAllCopies(highest(listed), ({ version }) => !hasContract(version.service)));
  },

  'contract-from-instance'(listed, { framework }) {
    if (framework.contractFrom !== 'instance') return undefined;
    const copy = ifAllCopies(
      highest(listed),
      ({ row, offer, version }) =>
        frameworkOf(offer?.service ?? version.service) !== framework &&
        !((framework.instanceProperty ?? '') in row.instance.properties),
    );
    if (copy === undefined) return undefined;
    // A copy does not show its framework if it comes from a ZooKeeper, or has moved to another kind of registry.
    const { service } = copy.version;
    const mayAnswer = copy.offer?.kind === 'zookeeper' || frameworkOf(service) === framework;
    return {
      copy,
      isCertain: !mayAnswer && !hasContract(service),
    };
  },

  'highest-version'(listed, { framework: { callsHighestVersion, contractFrom } }) {
    if (!callsHighestVersion && contractFrom !== 'instance') return undefined;
    const top = highest(callsHighestVersion ? listed.filter(({ isUp }) => isUp) : listed);
    if (!listed.some((each) => works(each) && each.version !== top[0]?.version)) return undefined;
    return {
      copy: ifAllCopies(top, ({ isDead, row }) => isDead || row.probe?.result !== 'open'),
      isCertain: top.every(({ isDead }) => isDead),
    };
  },

  'ignored-status'(listed, { framework: { ignored }, version }) {
    if (ignored === undefined || compareVersions(version, ignored.fixedIn) >= 0) return undefined;
    if (!listed.some(works)) return undefined;
    return certain(
      firstCopy(listed.filter(({ row }) => ignored.statuses.includes(row.instance.status))),
    );
  },

  'dead-address'(listed, { framework }) {
    const called = calledBy(framework, listed);
    if (framework.pings || !called.some(works)) return undefined;
    return certain(called.find(({ isDead }) => isDead));
  },

  'other-contract'(listed, { framework }) {
    if (framework.contractFrom !== 'registry') return undefined;
    const idsOf = ({ version }: Listed) => version.service.schemas.map(({ id }) => id);
    const native = listed.find(({ isCopy }) => !isCopy);
    const lacksOne = (copy: Listed): boolean =>
      hasContract(copy.version.service) &&
      native !== undefined &&
      idsOf(native).some((id) => !idsOf(copy).includes(id));
    return {
      copy: listed.find(isOtherBuild) ?? ifAllCopies(highest(listed), lacksOne),
      isCertain: false,
    };
  },

  'cached-address'(listed, { framework }) {
    if (!framework.cachesAddresses) return undefined;
    return {
      copy: calledBy(framework, listed).find(({ offer }) => offer?.isReaddressed),
      isCertain: false,
    };
  },

  'instance-id'(listed, { hasKey }) {
    const copy = listed.find(({ isCopy, row }) => hasKey && isCopy && hasPublicKey(row.instance));
    return { copy, isCertain: false };
  },
} satisfies Record<string, Check>;

type Cause = keyof typeof checks | 'fixed-contract';

/**
 * `rows` are the instances of all versions of one service. `askedBy` has the service ids of the applications that have
 * asked the registry for it.
 */
export function frameworkFindings(
  facts: FrameworkFacts,
  rows: readonly InstanceRow[],
  sites: readonly Site[],
  askedBy: ReadonlySet<string>,
): FrameworkFinding[] {
  const listed = listedOf(facts, rows, sites);
  const hasNative = listed.some((each) => !each.isCopy && each.isUp);
  const others = facts.applications.filter(
    ({ service: { serviceId } }) =>
      askedBy.has(serviceId) ||
      facts.versions.every(({ service }) => service.serviceId !== serviceId),
  );
  const alike = Map.groupBy(others, ({ service, hasKey }) =>
    JSON.stringify([service.framework, hasKey]),
  );
  const findings = new Map<string, Finding>();
  for (const applications of alike.values()) {
    const [first] = applications;
    const framework = first && frameworkOf(first.service);
    if (first === undefined || framework === undefined) continue;
    const version = /\d+(\.\d+)+/.exec(first.service.framework?.version ?? '')?.[0] ?? '';
    const names = applications.flatMap(({ service }) =>
      askedBy.has(service.serviceId) ? service.name : [],
    );
    for (const [cause, check] of Object.entries(checks) as [Cause, Check][]) {
      const { copy, isCertain = false } =
        check(listed, { framework, version, hasKey: first.hasKey }) ?? {};
      if (copy === undefined) continue;
      const key = `${cause} ${framework.title}`;
      const callers = [...new Set([...(findings.get(key)?.callers ?? []), ...names])].sort();
      findings.set(key, {
        cause,
        framework,
        copy,
        callers,
        blocking: isCertain && callers.length > 0,
      });
    }
  }
  return [...findings.values(), ...fixedContract(listed)].map((each) => describe(each, hasNative));
}

/** Returns the answer for the first finding that makes calls fail now. */
export function blockedFramework(findings: readonly FrameworkFinding[]): Answer | undefined {
  const { text, service } = findings.find(({ blocking }) => blocking) ?? {};
  return text && answer('framework', { finding: text }, 'show-instances', service);
}

interface Finding extends Pick<FrameworkFinding, 'callers' | 'blocking'> {
  readonly cause: Cause;
  readonly framework: Framework;
  readonly copy: Listed;
}

/** A build that fails to register leaves no trace, so this is said wherever one would. */
function fixedContract(listed: readonly Listed[]): readonly Finding[] {
  const copy = listed.find(
    ({ isCopy, version }) => isCopy && !version.isNative && hasFixedContracts(version.service),
  );
  const framework = copy && frameworkOf(copy.version.service);
  return copy && framework
    ? [{ cause: 'fixed-contract', framework, copy, callers: [], blocking: false }]
    : [];
}

function describe(
  { cause, framework, copy, callers, blocking }: Finding,
  hasNative: boolean,
): FrameworkFinding {
  const { row, version } = copy;
  const { project, serviceId, name } = version.service;
  const site = row.originCluster;
  const values = {
    framework: textOf('why.framework.callers', {
      framework: framework.title,
      callers: callers.join(', '),
      count: callers.length,
    }),
    service: serviceTitle(row.key),
    site,
    address: endpointOf(row),
    status: row.instance.status,
    isDead: String(copy.isDead),
    schemes: framework.schemes.join(', '),
    fixedIn: framework.ignored?.fixedIn ?? '',
    path: `/v4/${project}/registry/microservices/${serviceId}/schemas/NAME`,
    rule: textOf('why.framework.rule', { name, site, hasNative: String(hasNative) }),
  };
  return {
    cause,
    framework: framework.title,
    service: name,
    callers,
    blocking,
    text: textOf(`why.framework.text.${cause}`, values),
    remedy: textOf(`why.framework.remedy.${cause}`, values),
  };
}

function listedOf(
  { versions }: FrameworkFacts,
  rows: readonly InstanceRow[],
  sites: readonly Site[],
): readonly Listed[] {
  return rows.flatMap((row) => {
    const { instance, state, originCluster } = row;
    const version = versions.find(({ service }) => service.serviceId === instance.serviceId);
    const isCopy = state !== 'native';
    if (version === undefined || (isCopy && !version.copyIds.has(instance.instanceId))) return [];
    const site = sites.find(({ cluster }) => cluster === originCluster);
    return {
      row,
      version,
      offer: version.offers.find((each) => each.site === originCluster),
      isCopy,
      isUp: instance.status === 'UP',
      // Looking up a probe is slow, and most findings stop at the first copy that works.
      get isDead() {
        return isCopy && isDeadCopy(row, site);
      },
    };
  });
}

function isDeadCopy(row: InstanceRow, site: Site | undefined): boolean {
  const tried = row.probe?.result;
  if (row.unreachable !== undefined || tried === 'refused' || tried === 'silent') return true;
  return tried !== 'open' && isPrivate(row, site);
}

function certain(copy: Listed | undefined): Hit {
  return { copy, isCertain: true };
}

function works({ isUp, isDead }: Listed): boolean {
  return isUp && !isDead;
}

function firstCopy(listed: readonly Listed[]): Listed | undefined {
  return listed.find(({ isCopy }) => isCopy);
}

/** Returns the first, if all are copies and pass the test. */
function ifAllCopies(
  listed: readonly Listed[],
  test: (copy: Listed) => boolean,
): Listed | undefined {
  return listed.every((each) => each.isCopy && test(each)) ? listed[0] : undefined;
}

function calledBy(
  { callsHighestVersion }: Framework,
  listed: readonly Listed[],
): readonly Listed[] {
  const up = listed.filter(({ isUp }) => isUp);
  return callsHighestVersion ? highest(up) : up;
}

/** Returns the instances of the highest version. */
function highest(listed: readonly Listed[]): readonly Listed[] {
  const byVersion = Map.groupBy(listed, ({ version }) => version.service.version);
  return byVersion.get([...byVersion.keys()].sort(compareVersions).at(-1) ?? '') ?? [];
}

function hasContract({ schemas }: Service): boolean {
  return schemas.some(({ text }) => text !== undefined);
}

/** Whether a copy has contracts at its own site that its service here has not. */
function isOtherBuild({ offer, version: { service } }: Listed): boolean {
  const there = offer?.service.schemas ?? [];
  return there.some(
    ({ id, text }) =>
      text !== undefined && service.schemas.find((here) => here.id === id)?.text !== text,
  );
}
