// Takes the copies of other sync tools out of a source's pages. In the cache they would be exported, make their service
// native, and count as a loss when the tool stops.

import type { StringMap } from '../../model/service.ts';
import { sameEndpoints } from '../codec/endpoints.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import { otherTools, toolOf, type OtherTool } from '../codec/other-tools.ts';
import { ToolCopies, type ToolCopy } from '../other-writers.ts';
import type { Entry, Group, Page } from './source.ts';

export interface ToolSettings {
  /** The tools whose copies count as native. */
  readonly exportCopiesOf?: readonly string[] | undefined;
  readonly overlapTools?: boolean | undefined;
  /** The copies are aliases for whole services. */
  readonly areAliases?: boolean;
  /** The default is the name of the service, in any case. */
  readonly placeOf?: ToolCopies['placeOf'];
}

/** What a driver uses of the filter. */
export type Tools = Pick<ToolFilter, 'of' | 'exports' | 'groups' | 'findings'>;

export class ToolFilter {
  readonly copies: ToolCopies;
  readonly #exported: readonly string[];
  /** By the key of the entry. */
  readonly #groups = new Map<Group, Map<string, ToolCopy>>();

  constructor({
    exportCopiesOf = [],
    overlapTools = false,
    areAliases = false,
    placeOf,
  }: ToolSettings) {
    this.#exported = exportCopiesOf;
    const overlap = areAliases ? 'never' : overlapTools ? 'yes' : 'no';
    this.copies = new ToolCopies(overlap, placeOf ?? (({ name }) => name.toLowerCase()));
  }

  /** The groups that have such copies. A read of everything must emit a page for each. */
  get groups(): ReadonlyMap<Group, unknown> {
    return this.#groups;
  }
  get findings(): Readonly<Record<string, string>> {
    const counts = otherTools.map(
      (tool) => [`of-${tool}`, String(this.copies.countOf(tool))] as const,
    );
    const { overlap, isEmpty } = this.copies;
    return { ...Object.fromEntries(counts), ...(!isEmpty && { 'overlaps-tools': overlap }) };
  }

  exports(tool: OtherTool): boolean {
    return this.#exported.includes(tool);
  }

  /** Returns the tool that wrote an instance, for `Entry.tool`. `isOurs` is asked only if it has the marks of one. */
  of(metadata: StringMap, isOurs: () => boolean, tags?: readonly string[]): OtherTool | undefined {
    const tool = toolOf(metadata, tags);
    return tool === undefined || this.exports(tool) || isOurs() ? undefined : tool;
  }

  /** Passes a page on to `apply`, without the entries that have a `tool`. */
  sift<Data>(page: Page<Data>, apply: (page: Page<Data>) => void): void {
    const { group = '', entries, complete = false } = page;
    if (entries === undefined && page.deleted === undefined && !complete) {
      apply(page);
      return;
    }
    const found: Entry<Data>[] = [];
    /** In a delta, an entry replaces whatever had its key, whoever wrote that. */
    const known = complete ? undefined : this.#groups.get(group);
    const drop = (key: string): void => {
      if (known !== undefined) this.#delete(group, key);
    };
    function* others(): Generator<Entry<Data>> {
      for (const entry of entries ?? []) {
        if (entry.tool !== undefined) found.push(entry);
        else {
          if (known !== undefined) drop(keyOf(entry));
          yield entry;
        }
      }
    }
    const deleted = [...(page.deleted ?? [])];
    // The cache reads the entries first.
    function* replaced(): Generator<(typeof deleted)[number]> {
      if (!complete) for (const entry of found) yield { key: keyOf(entry) };
      yield* deleted;
    }
    apply({ ...page, entries: others(), deleted: replaced() });

    if (complete && this.#groups.has(group)) {
      const listed = new Set(found.map(keyOf));
      for (const key of this.#groups.get(group)?.keys() ?? []) {
        if (!listed.has(key)) this.#delete(group, key);
      }
    }
    for (const entry of found) this.#put(group, entry);
    for (const { key } of deleted) this.#delete(group, key);
  }

  #put(group: Group, entry: Entry<unknown>): void {
    const { tool, instance, serviceKey: key, place } = entry;
    if (tool === undefined || key === undefined) return;
    const before = this.#groups.get(group)?.get(keyOf(entry));
    const isSame =
      before?.tool === tool &&
      before.instance.status === instance.status &&
      before.instance.serviceId === instance.serviceId &&
      sameEndpoints(before.instance.endpoints, instance.endpoints);
    if (isSame) return;
    if (before !== undefined) this.copies.delete(before);
    const copy = { tool, key, instance, place: place ?? this.copies.placeOf(key) };
    const members = this.#groups.get(group) ?? new Map<string, ToolCopy>();
    this.#groups.set(group, members.set(keyOf(entry), copy));
    this.copies.add(copy);
  }

  #delete(group: Group, key: string): void {
    const members = this.#groups.get(group);
    const copy = members?.get(key);
    if (members === undefined || copy === undefined) return;
    members.delete(key);
    if (members.size === 0) this.#groups.delete(group);
    this.copies.delete(copy);
  }
}

function keyOf({ key, instance }: Entry<unknown>): string {
  return key ?? instanceKey(instance);
}
