// The answer if no instance fits: another name for it, what became of it, or who may still have it.

import { textOf } from '../../../proto/status/health.ts';
import { countUnnamed, type UnexportedService } from '../../model/consumer-view.ts';
import { nearest } from '../../support/nearest.ts';
import { mayHaveLostData } from '../../sync/local/condition.ts';
import { isLocalHost } from '../../sync/rules/address-scope.ts';
import { namesOf } from '../../sync/rules/dubbo-names.ts';
import type { KnownService } from '../../sync/types.ts';
import { answer, type Answer } from './answer.ts';
import { registryProblem, type Site, type WhyFacts } from './facts.ts';
import { silentSince } from './present.ts';
import { isNamed, isOfVersion } from './question.ts';

/** The service is at the registry here, and cannot be copied from there. */
export function leftOutHere({ question: { name }, registry }: WhyFacts): Answer | undefined {
  if (name === '') return undefined;
  const own = registry.unexported?.find((each) => isCalled(name, each));
  if (own !== undefined) {
    const verb = own.isIntended === true ? 'show-site' : 'show-differences';
    const found = answer('unexported', { service: own.name, reason: own.reason }, verb);
    // Scripts know this case by its own code.
    return registry.unreachable.includes(own.name) ? { ...found, code: 'inside-only' } : found;
  }
  const service = registry.unreachable.find((each) => `/${each}`.endsWith(`/${name}`));
  if (service !== undefined) return answer('inside-only', { service }, 'show-site');
  const path = registry.unreadable.find((each) => each.split('/').includes(name));
  return path === undefined ? undefined : answer('unreadable-here', { name, path }, 'show-site');
}

/** The service is at the registry of another site, and cannot be copied from there. */
export function leftOutThere({ question: { name }, sites }: WhyFacts): Answer | undefined {
  for (const { cluster: site, unexported } of name === '' ? [] : sites) {
    const found = unexported?.services.find((each) => isCalled(name, each));
    if (found === undefined) continue;
    const values = { service: found.name, site, reason: found.reason };
    return answer('unexported-there', values, 'show-differences', site);
  }
  return undefined;
}

/** Whether `name` is that of the service, with or without its namespace, or a part of its path. */
export function isCalled(name: string, service: UnexportedService): boolean {
  const isPath = service.name.startsWith('/');
  return isPath
    ? `${service.name}/`.includes(`/${name}/`)
    : `/${service.name}`.endsWith(`/${name}`);
}

/** The service is known under that name, or was. */
export function absentNames(facts: WhyFacts): Answer | undefined {
  const { question, services, registry, sites } = facts;
  const { name } = question;
  if (name === '') return undefined;
  const named = services.filter((each) => isNamed(name, each, registry.ignoresCase));
  const fitting = named.filter((each) => isOfVersion(question, each));
  if (fitting.length === 0 && named.length > 0) return otherVersion(facts, named);
  const renamed = services.find(({ origin }) => isNamed(name, origin, false));
  if (fitting.length === 0 && renamed !== undefined) {
    const { cluster: site, name: now, rule } = renamed;
    return answer('renamed', { name, site, now, rule }, 'ask', now);
  }
  if (facts.withdrawn && fitting.some(({ cluster }) => cluster !== facts.cluster)) {
    return answer('withdrawn', { service: name }, 'reopen');
  }
  // If a site starts to withhold a service, its copies here are removed. The record would only
  // show that they are gone.
  const withholding = sites.find(({ withholds }) => withholds === true);
  if (withholding !== undefined) {
    return answer(
      'kept-there',
      { service: name, site: withholding.cluster },
      'ask-there',
      withholding.cluster,
    );
  }
  const gone = fromRecord(facts);
  if (gone !== undefined) return gone;
  const [empty] = fitting;
  const found = answer(
    'no-instance',
    { service: name, site: empty?.cluster ?? '' },
    'show-services',
    name,
  );
  // The registry may have forgotten a service that has lost its instances.
  if (facts.stateOf([])?.health === 'down')
    return { ...found, sentence: textOf('why.none-left', { service: name }) };
  return empty && found;
}

function otherVersion({ question, services }: WhyFacts, named: readonly KnownService[]): Answer {
  const { name, version, environment } = question;
  if (services.some((each) => each.name === environment))
    return answer('unclear', {}, 'show-services');
  const there = named.filter((each) => isOfVersion({ version: '', environment }, each));
  const isEnvironment = there.length === 0;
  const others = (isEnvironment ? named : there).map((each) =>
    isEnvironment ? each.environment : each.version,
  );
  const known = [...new Set(others)].filter((each) => each !== '').sort();
  const asked = isEnvironment ? environment : version;
  const code = isEnvironment ? 'other-environment' : 'other-version';
  const values = { service: name, asked, known: known.join(', ') || 'none' };
  return answer(code, values, 'ask', [name, known[0] ?? ''].join(' ').trim());
}

/** Explains what happened to the copies that were here. */
function fromRecord({ question, decisions, sites, services }: WhyFacts): Answer | undefined {
  const last = decisions.find(({ action }) => action === 'removed');
  if (last === undefined) return undefined;
  const { cluster: site, timeMs, reason } = last;
  const service = last.service === '' ? question.name : last.service;
  const known = sites.find(({ cluster }) => cluster === site);
  switch (reason.key) {
    case 'reason.withdrawn':
      return answer('withdrawn', { service }, 'reopen');
    case 'reason.retired':
      if (known?.link === 'connected') break;
      return answer('closed', { service, site }, 'reopen', site);
    case 'reason.policy-over': {
      if (known === undefined || known.link === 'connected') break;
      const since = { elapsedSinceMs: silentSince(known) };
      return answer('expired', { service, site, since, link: known.link }, 'show-site', site);
    }
  }
  const until = { atSecondMs: timeMs };
  const gone = answer('gone', { service, site, until }, 'show-activity', service);
  if (reason.key === 'reason.person-approved')
    return { ...gone, sentence: textOf('why.gone-approved', { service, site, until }) };
  // A site does not tell that it offers a service to other sites only. It stops offering the service as a whole.
  const isOffered = services.some((each) => each.cluster === site && each.name === service);
  if (isOffered || known?.link !== 'connected') return gone;
  return { ...gone, sentence: textOf('why.gone-or-withheld', { service, site, until }) };
}

/** Nothing is known about it: a typing mistake, or a site that cannot be asked. */
export function notFound(facts: WhyFacts): Answer {
  const { question, registry, sites, services } = facts;
  const { name, address } = question;
  const asked = name || (address?.text ?? question.text);
  if (name === '' && address !== undefined && isLocalHost(address.host)) {
    return answer('own-machine', { address: address.text }, 'show-services');
  }
  // That no site offers it can only be said if all that run are known.
  const isKnown = (site: Site): boolean =>
    site.link === 'left' ||
    (site.link === 'connected' &&
      site.excess === undefined &&
      !isBeingRead(site) &&
      registryProblem(site) === undefined);
  if (name !== '' && sites.every(isKnown)) {
    const names = new Set(services.flatMap((each) => [...namesOf(each), each.app]));
    const bare = name.slice(name.lastIndexOf('/') + 1);
    const meant = nearest(bare, names);
    if (meant !== undefined) {
      const isCase = meant.toLowerCase() === bare.toLowerCase();
      return answer(isCase ? 'other-case' : 'near-name', { name, meant }, 'ask', meant);
    }
  }
  const [path] = registry.unreadable;
  if (name !== '' && path !== undefined) {
    return answer('unreadable-here', { name, path }, 'show-site');
  }
  if (mayHaveLostData(registry.condition)) {
    const since = { atMs: registry.sinceMs };
    return answer('not-known-here', { name: asked, since }, 'show-site');
  }
  const absent = sites.filter((site) => site.link !== 'connected' && !isBeingRead(site));
  const unheard = absent.find(({ link }) => link !== 'left') ?? absent[0];
  if (unheard !== undefined) {
    return answer(
      'not-heard',
      { name: asked, site: unheard.cluster },
      'show-site',
      unheard.cluster,
    );
  }
  const refused = sites.find(({ excess }) => excess !== undefined)?.cluster;
  if (refused !== undefined) {
    return answer('too-large', { name: asked, site: refused }, 'show-site', refused);
  }
  const unread = sites.find(isBeingRead);
  if (unread !== undefined)
    return answer('not-read', { name: asked, site: unread.cluster }, 'watch');
  for (const each of sites) {
    const [site, how] = [each.cluster, registryProblem(each)];
    if (how !== undefined)
      return answer('not-known-there', { name: asked, site, how }, 'show-site', site);
  }
  const unsure = name === '' ? undefined : sites.find(hasUnnamed);
  if (unsure !== undefined) {
    const { cluster: site } = unsure;
    return answer('maybe-unexported', { name, site }, 'ask-there', site);
  }
  if (sites.length === 0) return answer('alone', { name: asked }, 'show-site');
  if (name === '') return answer('no-address', { address: asked }, 'show-services');
  return answer('nobody', { name: asked }, 'show-services');
}

/** Whether a site cannot export services whose names are not known here: it has too many, or may not read them. */
function hasUnnamed({ unexported }: Site): boolean {
  if (unexported === undefined) return false;
  return (
    countUnnamed(unexported) > 0 || unexported.services.some(({ name }) => name.startsWith('/'))
  );
}

/** The stream is being opened, or the export has not arrived completely. */
function isBeingRead(site: Site): boolean {
  const { link, linkReason, isWhole, isOverdue = false } = site;
  if (registryProblem(site) === 'paused') return false;
  return link === 'connecting' ? linkReason === '' && !isOverdue : link === 'connected' && !isWhole;
}
