// The part of `assembleDriver` that belongs to API 1. Built-in drivers use more members, which may still change.

import * as internal from '../registry/assemble.ts';
import { type RegistryFacts } from '../registry/driver.ts';
import type { PluginDriver, PluginEnvironment } from '../registry/plugin/definition.ts';

export type Entry = Pick<
  internal.Entry,
  'instance' | 'serviceKey' | 'serviceContent' | 'registration' | 'leaseMs'
>;

/** One answer of the registry. */
export interface Page extends Pick<
  internal.Page,
  'services' | 'serviceIds' | 'complete' | 'lossless'
> {
  readonly entries?: Iterable<Entry>;
}

export interface Source extends Pick<internal.Source, 'stop'> {
  readonly traits?: Pick<
    internal.SourceTraits,
    'realServices' | 'markersProveContinuity' | 'readsAfterWrite'
  >;
  /** Reads the whole registry and emits it as one complete page. */
  list(read: unknown, output: { emit(page: Page): void }): Promise<ListResult>;
  status(): Pick<internal.SourceStatus, 'address'>;
  facts(): Pick<RegistryFacts, 'version' | 'findings' | 'identity' | 'warnings'>;
  /** Starts a watch, if the registry has one. */
  start?(): void;
}

export type ListResult =
  | { readonly ok: true; readonly coverage: 'all' }
  | { readonly ok: false; readonly error: internal.ReadError };

/** Without the members that need background writes, for which the thread of an external driver has no fence. */
export type Sink<Raw> = Omit<internal.Sink<Raw>, 'leases' | 'replicas'>;

export interface DriverContext {
  readonly informer: Pick<internal.InformerContext, 'answered' | 'interrupted' | 'hint'>;
}

export interface DriverParts<Raw> {
  readonly source: Source;
  readonly sink: Sink<Raw>;
  /** Closes the connections. */
  close?(): Promise<void> | void;
}

/** Returns a driver that polls `source`, proves removals, and writes to `sink` only what is ours. */
export function assembleDriver<Raw>(
  environment: PluginEnvironment,
  settings: internal.AssemblySettings,
  createParts: (context: DriverContext) => DriverParts<Raw>,
): PluginDriver {
  let hasMarkers = false;
  const { builtIn, ...driver } = internal.assembleDriver<Raw>(environment, settings, (context) => {
    const parts = createParts(context);
    hasMarkers = parts.source.traits?.markersProveContinuity === true;
    return { sink: parts.sink, source: restrictToApi(parts.source), close: () => parts.close?.() };
  });
  return {
    ...driver,
    // In API 1, these are members of the driver itself.
    ...builtIn,
    // An empty list would claim that the registry has markers, and that none exists now.
    witnesses: () => (hasMarkers ? driver.witnesses?.() : undefined),
  };
}

/** A source may have members of its own, such as `database`, whose names mean something else to the informer. */
function restrictToApi(source: Source): internal.Source {
  return {
    traits: source.traits ?? {},
    list: (read, output) => source.list(read, output),
    status: () => source.status(),
    identity: () => source.facts().identity,
    facts: () => source.facts(),
    start: () => source.start?.(),
    stop: () => source.stop?.(),
  };
}
