// The reference of `--json`, from the types of what each command prints (command-code.ts).

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { code } from './markdown.ts';

interface Field {
  readonly command: string;
  /** The path of the object that has the field. */
  readonly parent: string;
  readonly name: string;
  /** A type, or a string literal in quotes. */
  readonly type: string;
}

let commandFacts: readonly string[] | undefined;

/** Runs the type checker once for both languages. */
export function readCommandFacts(): readonly string[] {
  const script = fileURLToPath(new URL('print-commands.ts', import.meta.url));
  commandFacts ??= execFileSync(process.execPath, [script], {
    encoding: 'utf8',
    maxBuffer: Infinity,
  }).split('\n');
  return commandFacts;
}

export function jsonReference(facts: readonly string[]): string {
  const fields = [...new Set(facts)].sort().map(parseField);
  const sections = groupBy(fields, 'command').map(([command, ofCommand]) => {
    const lines = groupBy(ofCommand, 'parent').map(
      ([parent, ofObject]) => `- **${code(parent)}** ${formatObject(ofObject)}`,
    );
    return `## syncer ${command}\n\n${lines.join('\n')}`;
  });
  return sections.join('\n\n');
}

function parseField(fact: string): Field {
  const match = /^json ([\w -]+) (\S*)\.([^.\s]+) (?:can be )?(.+)$/.exec(fact);
  if (match === null)
    throw new Error(`“${fact}” names no field. Pass an object with a type to printJson`);
  const [, command = '', parent = '', name = '', type = ''] = match;
  return { command, parent: parent || '.', name, type };
}

function formatObject(fields: readonly Field[]): string {
  const entries = groupBy(fields, 'name').map(([name, variants]) => {
    const types = variants.map(({ type }) => type);
    const literals = types.filter((type) => type.startsWith('"'));
    // The facts do not say whether the literals are all possible values, so `string` stays.
    const values = literals.length === 0 ? '' : ` (${literals.join(', ')})`;
    return code(
      `${name}: ${types.filter((type) => !literals.includes(type)).join(' | ')}${values}`,
    );
  });
  return entries.join(', ');
}

function groupBy(
  fields: readonly Field[],
  key: keyof Field,
): readonly (readonly [string, Field[]])[] {
  return [...Map.groupBy(fields, (field) => field[key])].sort(([a], [b]) => (a < b ? -1 : 1));
}
