// Selects the members that a query asks, by name and by expressions on tags (serf.md §8 "Filter
// raw").

import { RE2JS } from 're2js';
import { errorMessage } from '../../../../proto/error-message.ts';
import { decodeValue, encodeValue } from '../wire/table.ts';
import { WireError } from '../wire/wire-error.ts';
import { filterType, nodeFilter, tagFilter } from './messages.ts';
import type { Tags } from './tags.ts';

/** The member that decides whether it is asked. */
export interface FilterTarget {
  readonly name: string;
  readonly tags: Tags;
}

/** A filter of our own query cannot be used. The message names it. */
export class QueryFilterError extends Error {
  override readonly name = 'QueryFilterError';
}

/** Compiled expressions are kept, because the same few are used again and again. */
const maxCompiled = 64;
const compiled = new Map<string, RE2JS>();

/**
 * Compiles a regular expression as Go does. RE2 takes linear time, so a forged expression cannot
 * hang this member.
 */
function compile(expression: string): RE2JS {
  const known = compiled.get(expression);
  if (known !== undefined) return known;
  const fresh = RE2JS.compile(expression);
  if (compiled.size >= maxCompiled) compiled.clear();
  compiled.set(expression, fresh);
  return fresh;
}

/** Encodes the filters of a query. Throws `QueryFilterError` for an invalid expression. */
export function encodeFilters(
  nodes: readonly string[] | undefined,
  tags: Readonly<Record<string, string>> | undefined,
): readonly Uint8Array[] {
  const filters: Uint8Array[] = [];
  if (nodes !== undefined && nodes.length > 0) {
    filters.push(withType(filterType.node, encodeValue(nodeFilter, nodes)));
  }
  for (const [tag, expr] of Object.entries(tags ?? {})) {
    try {
      compile(expr);
    } catch (error) {
      throw new QueryFilterError(
        `the filter of tag "${tag}" is no RE2 expression: ${errorMessage(error)}`,
      );
    }
    filters.push(withType(filterType.tag, tagFilter.encodeBody({ expr, tag })));
  }
  return filters;
}

/** Returns whether all filters match this member. An unreadable filter matches no member. */
export function passesFilters(filters: readonly Uint8Array[], asked: FilterTarget): boolean {
  return filters.every((filter) => {
    try {
      return passes(filter, asked);
    } catch (error) {
      if (error instanceof Error) return false;
      throw error;
    }
  });
}

function passes(filter: Uint8Array, asked: FilterTarget): boolean {
  switch (filter[0]) {
    case filterType.node:
      return decodeValue(nodeFilter, filter, 1).value.includes(asked.name);
    case filterType.tag: {
      const { expr, tag } = tagFilter.decode(filter.subarray(1));
      return compile(expr)
        .matcher(asked.tags[tag] ?? '')
        .find();
    }
    default:
      throw new WireError('a filter of unknown kind');
  }
}

function withType(type: number, body: Uint8Array): Uint8Array {
  return Buffer.concat([Uint8Array.of(type), body]);
}
