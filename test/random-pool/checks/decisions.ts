// Check 4: a daemon still shows what commands have reported as done. `writes.ts` checks that it also acts on it.

import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import type { Finding } from '../history.ts';
import {
  allSites,
  hasReplicas,
  isExportPaused,
  isHealthy,
  isMember,
  relaysBetween,
  tokenSuffix,
  type Decisions,
  type Model,
  type Site,
} from '../model/model.ts';
import { areRulesKept } from './rules.ts';
import { findingAt, type View } from './view.ts';

export async function lostDecisions(model: Model, view: View): Promise<readonly Finding[]> {
  const { site, registry, syncer } = view;
  const isSecond = registry !== site.name;
  // A replica learns from the others, and the second daemon of a move from the first.
  const isInformed = !(hasReplicas(site) || isSecond) || (isHealthy(site) && isMember(site));
  if (view.state === undefined || !isInformed) return [];

  const [state, rules, tokens] = await Promise.all([
    syncer.read('getState', { strict: true }),
    syncer.read('getRules', {}),
    syncer.read('listTokens', {}),
  ]);
  if (state === undefined || rules === undefined || tokens === undefined) return [];

  const findings: Finding[] = [];
  const expect = (topic: string, shown: unknown, decided: (one: Decisions) => unknown): void => {
    const possible = site.decisions.map(decided);
    if (possible.some((one) => isDeepStrictEqual(one, shown))) return;
    const wanted = possible.map((one) => JSON.stringify(one)).join(' or ');
    findings.push(
      findingAt(view, `undone:${topic}`, `${topic}: ${JSON.stringify(shown)}, not ${wanted}`),
    );
  };
  const lists = parse(rules.rules)?.rules;
  if (
    !areRulesKept(model, site, 'exports', lists?.export ?? []) ||
    !areRulesKept(model, site, 'imports', lists?.import ?? [])
  ) {
    const detail = `rules: ${JSON.stringify(lists)}, not as in ${JSON.stringify(site.decisions)}`;
    findings.push(findingAt(view, 'undone:rules', detail));
  }

  expect('pause', state.figures?.pausedAll, ({ paused }) => paused.includes(allSites));
  // The two daemons share only rules and pauses.
  if (isSecond) return findings;
  const suffix = tokenSuffix(model, site, view.machine);
  const isValidHere = (name: string): boolean => name.endsWith(suffix) || !name.includes('-at-');
  // In a closed pool, a machine also has the tokens of those that it has joined through.
  const listed = tokens.tokens.flatMap(({ name }) =>
    model.isClosed && !isValidHere(name) ? [] : name,
  );
  expect('tokens', listed.sort(), (one) => one.tokens.filter(isValidHere).sort());
  expect('withdrawal', state.figures?.withdrawn, ({ isWithdrawn }) => isWithdrawn);

  for (const other of model.sites) {
    const { name } = other;
    const peer = state.peers?.peers.find(({ cluster }) => cluster === name);
    const undone = (topic: string): void =>
      void findings.push(
        findingAt(view, `undone:${topic}`, `the ${topic} of ${name} is not shown`, other),
      );
    const isPaused = site.decisions.every(({ paused }) => paused.includes(name));
    if (isPaused && peer?.paused === false && peer.unheard !== true) undone('pause');
    const isSent = peer !== undefined && peer.unheard !== true && peer.exportPaused !== true;
    if (isExportPaused(site, other) && isSent) undone('export-pause');
    const isExpelled = isMember(site) && other.expulsion?.knownAt.includes(site.id) === true;
    if (isExpelled && state.pool?.expelled.includes(name) !== true) undone('expulsion');
    const isWitness = (one: Site): boolean =>
      hasHeardAbsence(model, one, other) &&
      state.peers?.peers.some(
        ({ cluster, link }) => cluster === one.name && link === 'connected',
      ) === true;
    const canBeTold = (peer?.copies ?? 0) > 0 && site.recent.clockJump !== true;
    const knowsAbsence =
      hasHeardAbsence(model, site, other) || (canBeTold && model.sites.some(isWitness));
    if (knowsAbsence && peer?.awayUntilMs === undefined) undone('absence');
  }
  return findings;
}

function hasHeardAbsence(model: Model, site: Site, other: Site): boolean {
  const listeners = [site, ...relaysBetween(model, site, other)];
  return (
    other.machines.every(({ state }) => state === 'away') &&
    isMember(other) &&
    other.recent.outage !== true &&
    listeners.every((one) => isMember(one) && Object.keys(one.recent).length === 0)
  );
}
