// Suggests services, applications and addresses while a person types.

import { withPlainSigns } from '../../../proto/text/typed-text.ts';
import type { Subject } from '../../../proto/gen/syncer/control/v1/control.ts';
import { addressOf } from '../../monitor/explain/question.ts';
import type { SyncEngine } from '../../sync/types.ts';

/** The most suggestions. More would hide the right one. */
const maxSuggestions = 8;
/**
 * How many rows are searched for addresses. The text may also match their names. A higher value
 * makes typing slower.
 */
const maxRows = 2_000;
/** How many names describe a suggestion. */
const maxNames = 3;

export function suggest(
  engine: Pick<SyncEngine, 'knownServices' | 'instances' | 'outages'>,
  typed: string,
): readonly Subject[] {
  const text = withPlainSigns(typed.trim()).toLowerCase();
  if (text === '') return [];
  const sites = new Map<string, Set<string>>();
  const applications = new Map<string, Set<string>>();
  const note = (to: Map<string, Set<string>>, name: string, about: string): void => {
    if (!name.toLowerCase().includes(text)) return;
    const known = to.get(name);
    if (known === undefined) to.set(name, new Set([about]));
    else known.add(about);
  };
  for (const { name, app, cluster } of engine.knownServices()) {
    note(sites, name, cluster);
    note(applications, app, name);
  }
  // The registry may have forgotten a service that has lost its instances.
  for (const { key, site } of engine.outages() ?? []) if (site !== '') note(sites, key.name, site);
  return [
    ...subjectsOf('service', sites, text),
    ...subjectsOf('application', applications, text),
    ...subjectsOf('address', addressesWith(engine, text), text),
  ].slice(0, maxSuggestions);
}

function addressesWith(
  engine: Pick<SyncEngine, 'instances'>,
  text: string,
): ReadonlyMap<string, ReadonlySet<string>> {
  const found = new Map<string, ReadonlySet<string>>();
  // An address cannot contain this text.
  if (!/^[\w.:[\]-]+$/.test(text)) return found;
  let rows = 0;
  for (const { instance, key } of engine.instances({ text })) {
    for (const endpoint of instance.endpoints) {
      const address = addressOf(endpoint)?.text ?? '';
      if (address.includes(text)) found.set(address, new Set([key.name]));
    }
    rows += 1;
    if (found.size >= maxSuggestions || rows >= maxRows) break;
  }
  return found;
}

/** Sorts names that begin with the text first, and then alphabetically. */
function subjectsOf(
  kind: string,
  found: ReadonlyMap<string, ReadonlySet<string>>,
  text: string,
): readonly Subject[] {
  const rank = (name: string): string => `${name.toLowerCase().startsWith(text) ? 0 : 1}${name}`;
  return [...found]
    .map(([name, about]) => ({
      text: name,
      kind,
      about: [...about].slice(0, maxNames).join(', '),
    }))
    .sort((a, b) => (rank(a.text) < rank(b.text) ? -1 : 1))
    .slice(0, maxSuggestions);
}
