// A second copy of the rules in force, outside the data directory, for as long as the settings have other rules: those of a
// replica are often outdated. Without it, a loss of that directory would export what the site hides.

import { readFileSync, rmSync, statSync } from 'node:fs';
import { replaceFile } from '../../../proto/system/replace-file.ts';
import {
  findOutside,
  ifAccessible,
  writeOutside,
  type OutsidePlaces,
} from '../../store/data-dir/outside.ts';
import { rulesCopySchema, type RulesRecord } from '../../store/data-dir/rules-schema.ts';

export class RulesCopy {
  readonly #places: OutsidePlaces;
  readonly #names: readonly string[];

  /** `names` are those of the site: after a rename, its settings may still have the former one. */
  constructor(places: OutsidePlaces, names: readonly string[]) {
    this.#places = places;
    this.#names = names;
  }

  read(): RulesRecord | undefined {
    const copies = findOutside(this.#places, 'rules').map((file) =>
      ifAccessible(() => readOwn(file)),
    );
    // Another site may use this data directory by now.
    return copies.find((copy) => copy?.names.some((name) => this.#names.includes(name)))?.record;
  }

  write(record: RulesRecord): void {
    const text = `${JSON.stringify({ names: this.#names, record })}\n`;
    writeOutside(this.#places, 'rules', (file) => replaceFile(file, text));
  }

  remove(): void {
    for (const file of findOutside(this.#places, 'rules')) ifAccessible(() => rmSync(file));
  }
}

/** Other users may be able to create files beside the data directory. */
function readOwn(file: string) {
  if (statSync(file).uid !== (process.getuid?.() ?? 0)) return undefined;
  return rulesCopySchema.parse(JSON.parse(readFileSync(file, 'utf8')));
}
