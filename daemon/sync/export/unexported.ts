// The services that consumers find in this registry and that the driver cannot export. They count as differences unless
// a rule withholds them anyway, and other sites learn their names only as far as the rules would offer them.

import { isDeepStrictEqual } from 'node:util';
import {
  unexportedListOf,
  type UnexportedList,
  type UnexportedService,
} from '../../model/consumer-view.ts';
import { because } from '../../model/reason.ts';
import type { Rule } from '../../model/rules.ts';
import type { ServiceKey } from '../../model/service.ts';
import type { UnexportedPlaces } from '../../registry/driver.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import { compileMatch, isOfferedTo, type CompiledRules } from '../rules/rules.ts';

interface Entry {
  readonly service: UnexportedService;
  /** Whether a rule may withhold or rename it, for all that is known without its record. */
  readonly isPrivate: boolean;
  /** The audiences that a site must belong to, all of them. */
  readonly audiences: readonly (readonly string[])[];
}

export class Unexported {
  #from: { readonly places: UnexportedPlaces; readonly rules: CompiledRules } | undefined;
  #entries: readonly Entry[] = [];
  /** By site. Heartbeats compare these lists by identity. */
  readonly #lists = new Map<string | undefined, UnexportedList | undefined>();

  /** All that no rule withholds. */
  get services(): readonly UnexportedService[] {
    return this.#entries.map(({ service }) => service);
  }

  /** Returns whether anything has changed. */
  update(places: UnexportedPlaces, rules: CompiledRules): boolean {
    if (this.#from?.rules === rules && isDeepStrictEqual(this.#from.places, places)) return false;
    this.#from = { places, rules };
    const limiting = rules.source.export.filter(isLimiting).map(mayApply);
    // Whoever includes a service by its name asks for its export.
    const included = new Set(
      rules.source.export.flatMap(({ action, match }) =>
        action === 'include' ? [match.service] : [],
      ),
    );
    const entries = unintended(places).flatMap((service): Entry[] => {
      const keys = possibleKeys(service.name);
      const verdicts = keys.map((key) => rules.exportVerdict(key));
      if (verdicts.some((verdict) => !verdict.included)) return [];
      const isPrivate =
        verdicts.some(({ rename }) => rename !== undefined) ||
        keys.some((key) => limiting.some((applies) => applies(key)));
      const audiences = verdicts.flatMap(({ offeredTo }) => (offeredTo ? [offeredTo] : []));
      const isInsideOnly =
        service.isInsideOnly === true && !keys.some(({ name }) => included.has(name));
      return [{ service: { ...service, isInsideOnly }, isPrivate, audiences }];
    });
    entries.sort(
      ({ service: left }, { service: right }) =>
        Number(left.isInsideOnly) - Number(right.isInsideOnly) ||
        compareStrings(left.name, right.name),
    );
    if (isDeepStrictEqual(entries, this.#entries)) return false;
    this.#entries = entries;
    this.#lists.clear();
    return true;
  }

  /** Returns what a site is told, or without one, what every site may be told. */
  listFor(site: string | undefined): UnexportedList | undefined {
    if (!this.#lists.has(site)) {
      const services = this.#entries
        .filter(({ isPrivate }) => !isPrivate)
        .filter(({ audiences }) =>
          audiences.every((each) => site !== undefined && isOfferedTo(site, each)),
        )
        .map(({ service }) => service);
      this.#lists.set(site, services.length === 0 ? undefined : unexportedListOf(services));
    }
    return this.#lists.get(site);
  }
}

/** Returns the part of a peer's list that the import rules here would let in. */
export function wantedOf(
  list: UnexportedList | undefined,
  rules: CompiledRules,
  site: string,
): UnexportedList | undefined {
  if (list === undefined || rules.source.import.length === 0) return list;
  const services = list.services.filter(({ name }) =>
    possibleKeys(name).every((key) => rules.importVerdict(key, site).included),
  );
  // If the rules want none of those that are named, they probably want none of the rest either.
  if (services.length === 0) return undefined;
  const [named, wanted] = [unexportedListOf(list.services), unexportedListOf(services)];
  const insideOnly = list.insideOnly - named.insideOnly + wanted.insideOnly;
  return { count: list.count - named.count + wanted.count, insideOnly, services };
}

/** Returns the unexported places that nobody intends, with their reasons. */
function unintended(places: UnexportedPlaces): readonly UnexportedService[] {
  const { unexported = [], unreachable = [], unreadable = [] } = places;
  const named = new Set(unexported.map(({ name }) => name));
  const reason = because('unexported-unreachable');
  return [
    ...unexported.filter(({ isIntended }) => isIntended !== true),
    ...unreachable
      .filter((name) => !named.has(name))
      .map((name) => ({ name, reason, isInsideOnly: true })),
    ...unreadable.map((name) => ({ name, reason: because('unexported-unreadable') })),
  ];
}

/** Returns the services that a name may stand for. Any part of a path may be the name of a service. */
function possibleKeys(text: string): readonly ServiceKey[] {
  const keyOf = (app: string, name: string): ServiceKey => {
    return { domain: 'default', project: 'default', environment: '', app, name, version: '' };
  };
  if (text.startsWith('/')) {
    return text.split('/').flatMap((part) => (part === '' ? [] : keyOf('', part)));
  }
  const at = text.indexOf('/');
  return [keyOf(text.slice(0, Math.max(0, at)), text.slice(at + 1))];
}

function isLimiting({ action, to, except, rename }: Rule): boolean {
  return action === 'exclude' || (to ?? except ?? rename) !== undefined;
}

/** Returns a test for whether a rule may apply to a service, but has a condition that only a record could answer. */
function mayApply({ match: { service, app, ...others } }: Rule): (key: ServiceKey) => boolean {
  const hasOthers = Object.keys(others).length > 0;
  const fitsName = compileMatch(service === undefined ? {} : { service });
  const fitsApp = compileMatch(app === undefined ? {} : { app });
  return (key) => {
    if (!fitsName(key, '')) return false;
    return key.app === '' ? hasOthers || app !== undefined : hasOthers && fitsApp(key, '');
  };
}
