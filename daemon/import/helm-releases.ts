// Finds the releases of consul-k8s in documents: bare values, or values within a parent chart, a ConfigMap, a Secret or
// the object of a deployment tool. Pure.

import { asSyncerError, SyncerError } from '../../proto/errors.ts';
import { documentsIn, fieldsOf, isFields, objectsWith, textOf, type Fields } from './documents.ts';
import { holdsValues, inlineKeys, merged, valuesIn } from './helm-values.ts';
import { differs, type Note } from './setup.ts';

/** What the objects around the values say about them. */
interface Place {
  readonly path: readonly string[];
  readonly name?: string | undefined;
  readonly namespace?: string | undefined;
  /** Whether `syncCatalog` is a key of a document, or of a file in a ConfigMap. */
  readonly isDirect: boolean;
  /** The text that the values were parsed from, unless an object claims it as its values. */
  readonly text?: string;
  readonly notes: readonly Note[];
}

export interface Release extends Place {
  readonly values: Fields;
}

const maxDepth = 16;
/** These change the values for some clusters. */
const variantKeys = ['targetCustomizations', 'templatePatch'];
/** These repeat or vary the values, so they count only if nothing beside them has any. */
const secondaryKeys = ['status', 'metadata', ...variantKeys];
const directFile = /^syncCatalog:/m;

/** `problem` may explain why there is no release. */
export function releasesIn(documents: readonly unknown[], source: string) {
  const search = new Search(documents, source);
  const releases = documents
    .flatMap((document) => search.within(document, { path: [], isDirect: true, notes: [] }))
    .filter(({ text }) => text === undefined || !search.claimed.has(text));
  return { releases, problem: search.problem };
}

class Search {
  /** The entries of ConfigMaps and Secrets that are part of a release. */
  readonly claimed = new Set<string>();
  problem: SyncerError | undefined;
  readonly #source: string;
  /** The objects of Kubernetes, by kind and name. */
  readonly #objects: ReadonlyMap<string, readonly Fields[]>;
  /** An alias can make an object contain itself. */
  readonly #ancestors = new Set<object>();

  constructor(documents: readonly unknown[], source: string) {
    this.#source = source;
    const items = documents.map((document) => fieldsOf(document).items ?? document);
    this.#objects = Map.groupBy(
      objectsWith('kind', items),
      ({ kind, metadata }) => `${textOf(kind)}/${textOf(fieldsOf(metadata).name)}`,
    );
  }

  within(node: unknown, place: Place): readonly Release[] {
    if (place.path.length > maxDepth) return [];
    if (typeof node === 'string') return this.#inText(node, place);
    if (typeof node !== 'object' || node === null || this.#ancestors.has(node)) return [];
    if ('syncCatalog' in node) return [{ ...place, values: node }];
    this.#ancestors.add(node);
    const releases = this.#inObject(decoded(node as Fields), place);
    this.#ancestors.delete(node);
    return releases;
  }

  #inText(text: string, place: Place): readonly Release[] {
    if (!/syncCatalog["']?\s*:/.test(text)) return [];
    const { path, notes } = place;
    const isDirect = place.isDirect && path.at(-2) === 'data' && directFile.test(text);
    // The name of a ConfigMap is not that of the release.
    const documents = this.#parse(text, path.at(-1) ?? '')?.filter(isFields) ?? [];
    return documents.flatMap((document) => this.within(document, { path, notes, isDirect, text }));
  }

  #inObject(object: Fields, outer: Place): readonly Release[] {
    const { kind, metadata } = object;
    if (kind === 'HelmChartConfig' && this.#find('HelmChart', metadata) !== undefined) return [];
    const place = { ...outer, ...namesIn(object, outer) };
    if (kind === 'HelmChart') {
      // k3s puts the values of the HelmChartConfig of the same name above those of the chart.
      const spec = fieldsOf(object.spec);
      const config = fieldsOf(this.#find('HelmChartConfig', metadata)?.spec);
      const overrides = [config.values ?? {}, `${textOf(config.valuesContent)}\n`];
      return this.within({ ...config, ...spec, overrides }, below(place, 'spec'));
    }
    const under = (key: string): readonly Release[] =>
      this.within(withGlobals(object[key], object), below(place, key));
    const keys = Object.keys(object).filter((key) => !inlineKeys.includes(key));
    const releases = [
      ...(holdsValues(object) ? this.#inHolder(object, place) : []),
      ...keys.filter((key) => !secondaryKeys.includes(key)).flatMap(under),
    ];
    const hasOwn = releases.length > 0;
    const notes = (hasOwn ? variantKeys : ['helm'])
      .filter((key) => key in object)
      .map((key) => differs('values-missing', key));
    // Objects with a `spec` have only its earlier states elsewhere.
    const found = hasOwn
      ? releases
      : secondaryKeys.flatMap(under).filter(({ isDirect }) => isDirect || !('spec' in object));
    return found.map((release) => ({ ...release, notes: [...release.notes, ...notes] }));
  }

  #inHolder(holder: Fields, place: Place): readonly Release[] {
    const entries: string[] = [];
    const { values, missing, overridden } = valuesIn(holder, {
      parse: (text, key) => {
        const documents = this.#parse(text, key);
        return documents === undefined ? undefined : (documents[0] ?? null);
      },
      entry: (kind, name, key) => {
        const { data, stringData } = decoded(this.#find(kind, { name }) ?? {});
        const text = fieldsOf(stringData)[key] ?? fieldsOf(data)[key];
        if (typeof text !== 'string') return undefined;
        entries.push(text);
        return text;
      },
    });
    const isDirect =
      objectsWith('syncCatalog', holder).length > 0 ||
      entries.some((text) => directFile.test(text));
    const releases = this.within(values, {
      ...below(place, 'values'),
      isDirect: place.isDirect && isDirect,
      notes: [
        ...place.notes,
        ...missing.map((subject) => differs('values-missing', subject)),
        ...overridden.map((key) => differs('not-used', key)),
      ],
    });
    if (releases.length > 0) for (const text of entries) this.claimed.add(text);
    else if (missing.length > 0 && isOfConsul(holder, place)) {
      const parameters = { source: this.#source, places: missing.join(', ') };
      this.problem ??= new SyncerError('import.values-missing', parameters);
    }
    return releases;
  }

  /** Returns `undefined` also if several namespaces have such an object. */
  #find(kind: string, metadata: unknown): Fields | undefined {
    const found = this.#objects.get(`${kind}/${textOf(fieldsOf(metadata).name)}`);
    return found?.length === 1 ? found[0] : undefined;
  }

  /** Does not throw, because a text may be a template, or belong to something else. */
  #parse(text: string, key: string): readonly unknown[] | undefined {
    try {
      return documentsIn(text, `${this.#source} (${key})`);
    } catch (thrown) {
      if (text.includes('syncCatalog')) this.problem = asSyncerError(thrown);
      return undefined;
    }
  }
}

function below(place: Place, key: string): Place {
  return { ...place, path: [...place.path, key] };
}

function isOfConsul({ chart, name }: Fields, place: Place): boolean {
  const names = [chart, fieldsOf(fieldsOf(chart).spec).chart, name, place.name];
  return names.some((text) => textOf(text).includes('consul'));
}

/** Returns the name and the namespace of the releases within an object. */
function namesIn(object: Fields, outer: Place): Pick<Place, 'name' | 'namespace'> {
  const [metadata, spec] = [fieldsOf(object.metadata), fieldsOf(object.spec)];
  const isFlux = object.kind === 'HelmRelease';
  const isRelease = isFlux || object.kind === 'HelmChart' || 'destination' in spec;
  // Flux puts the target namespace before the name.
  const prefix = isFlux && 'targetNamespace' in spec ? `${textOf(spec.targetNamespace)}-` : '';
  // Elsewhere, as in the values of a parent chart, such keys may mean anything.
  const isOfTool = holdsValues(object) || 'helm' in object || 'helmCharts' in object;
  const own = isOfTool ? object : {};
  const name =
    own.releaseName ??
    own.release_name ??
    ('chart' in own && !('helm' in own) ? own.name : undefined) ??
    (isRelease ? prefix + textOf(metadata.name) : outer.name);
  const namespace =
    own.targetNamespace ??
    own.release_namespace ??
    own.namespace ??
    own.defaultNamespace ??
    fieldsOf(spec.destination).namespace ??
    (isRelease && !('destination' in spec) ? metadata.namespace : outer.namespace);
  // Anything else is a placeholder of a template.
  const literal = (value: unknown) => /^[a-z\d][a-z\d.-]*$/.exec(textOf(value))?.[0];
  return { name: literal(name), namespace: literal(namespace) };
}

/** Helm passes `global` of a parent chart on to its subcharts, above their own. */
function withGlobals(child: unknown, { global }: Fields): unknown {
  const isChart = isFields(global) && objectsWith('syncCatalog', fieldsOf(child)).length > 0;
  return isChart && child !== global ? merged(fieldsOf(child), { global }) : child;
}

/** Returns a Secret with its entries as texts, and any other object as it is. */
function decoded(object: Fields): Fields {
  if (object.kind !== 'Secret') return object;
  const pairs = Object.entries(fieldsOf(object.data)).map(
    ([key, value]) => [key, Buffer.from(textOf(value), 'base64').toString()] as const,
  );
  const stringData = { ...Object.fromEntries(pairs), ...fieldsOf(object.stringData) };
  return { ...object, stringData };
}
