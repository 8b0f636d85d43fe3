// Describes the input that a schema accepts.

import * as z from 'zod';

type Schema = z.core.JSONSchema._JSONSchema;

const bounds = [
  ['minimum', 'a value at least'],
  ['maximum', 'a value at most'],
  ['minLength', 'a length at least'],
  ['maxLength', 'a length at most'],
  ['minItems', 'a length at least'],
  ['maxItems', 'a length at most'],
] as const;

export function schemaFacts(subject: string, schema: z.ZodType): Iterable<string> {
  return factsOf(subject, z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }), false);
}

/** An alternative has no demands, because a new alternative would look like a new demand. */
function* factsOf(subject: string, schema: Schema, isAlternative: boolean): Generator<string> {
  if (typeof schema === 'boolean') return;
  for (const other of schema.anyOf ?? schema.oneOf ?? []) yield* factsOf(subject, other, true);
  const values = schema.const === undefined ? schema.enum : [schema.const];
  for (const taken of values?.map((value) => JSON.stringify(value)) ?? [schema.type ?? []].flat()) {
    yield `${subject} takes ${taken}`;
  }
  if (schema.default !== undefined) yield `${subject} default ${JSON.stringify(schema.default)}`;
  for (const items of [schema.items ?? []].flat())
    yield* factsOf(`${subject}[]`, items, isAlternative);
  yield* factsOf(`${subject}.*`, schema.additionalProperties ?? false, isAlternative);
  for (const [name, field] of Object.entries(schema.properties ?? {})) {
    yield `${subject}.${name}`;
    yield* factsOf(`${subject}.${name}`, field, isAlternative);
  }
  if (isAlternative) return;
  for (const name of schema.required ?? []) yield `${subject} requires ${name}`;
  for (const [keyword, words] of bounds) {
    const limit = schema[keyword];
    if (limit === undefined || Math.abs(limit) === Number.MAX_SAFE_INTEGER) continue;
    yield `${subject} requires ${words} ${limit}`;
  }
}
