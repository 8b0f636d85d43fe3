// Reads rules from a separate file, for `syncer plan --rules FILE`.

import { isMap } from 'yaml';
import type { Rules } from '../model/rules.ts';
import { asMeant } from './coerce.ts';
import { checkValue } from './check.ts';
import { configGroups, findKey } from './keys.ts';
import { retiredKeys } from './layers.ts';
import { capped, showValue, sourceName, type ConfigProblem, type ValueSource } from './problems.ts';
import { rulesSchema } from './schema.ts';
import { colonProblem, readYamlText, syntaxProblem, type YamlText } from './yaml-document.ts';

export type LoadedRules =
  | { readonly ok: true; readonly rules: Rules }
  | { readonly ok: false; readonly problems: readonly ConfigProblem[] };

/**
 * Reads `export`, `import` and `absence` at the top level or under `rules:`. With `mayHaveSettings`, the text may be a whole
 * configuration, whose other settings are passed over. Never throws.
 */
export function loadRules(text: string, file: string, mayHaveSettings = false): LoadedRules {
  const reading = readYamlText(text, file);
  // The file looks like a table from a spreadsheet.
  if (!reading.ok)
    return /^[^\S\n]*"[^"\n]*"[^\S\n]*(?:[,;\t]|$)/m.test(text) ? noRules(text, file) : reading;
  const { document, innermostLine, toPlain } = reading;
  try {
    const names = isMap(document.contents) && document.contents.has('rules') ? ['rules'] : [];
    const strays = names.length === 0 ? [] : besideRules(reading, mayHaveSettings);
    if (strays.length > 0) return { ok: false, problems: capped(strays) };
    const sourceOf = (inner: readonly PropertyKey[]): ValueSource => innermostLine(names, inner);
    const tree = toPlain(document.contents) ?? {};
    if (typeof tree !== 'object' || Array.isArray(tree)) return noRules(text, file);
    const typed: unknown = names.length === 0 ? tree : ((tree as { rules: unknown }).rules ?? {});
    const value = asMeant(rulesSchema, typed, { variables: {}, changed: () => undefined });
    const raw = { value, source: sourceOf([]), sourceOf };
    const problems = checkValue('rules', rulesSchema, raw, false);
    return problems.length > 0
      ? { ok: false, problems: capped(problems) }
      : { ok: true, rules: rulesSchema.parse(value) };
  } catch (thrown) {
    // The file has suspiciously many aliases.
    return { ok: false, problems: [syntaxProblem(thrown, file)] };
  }
}

/** Returns a problem for each key beside `rules:` that would be lost, such as an `import:` without its indentation. */
function besideRules({ document, lineOf }: YamlText, mayHaveSettings: boolean): ConfigProblem[] {
  const pairs = isMap(document.contents) ? document.contents.items : [];
  return pairs.flatMap(({ key }) => {
    const name = String(key);
    const isSetting =
      configGroups.has(name) || retiredKeys.has(name) || findKey(name) !== undefined;
    // Keys that begin with `x-` hold anchors.
    if (/^(?:rules$|x-)/.test(name) || (mayHaveSettings && isSetting && !name.startsWith('rules.')))
      return [];
    const parameters = { key: showValue(name), source: sourceName(lineOf(key)) };
    return { code: 'config.beside-rules', parameters };
  });
}

/** Returns the problem of a file without rules, such as a list, a text or a table. */
function noRules(text: string, file: string): LoadedRules {
  const problem = colonProblem(text, file) ?? { code: 'config.no-rules', parameters: { file } };
  return { ok: false, problems: [problem] };
}
