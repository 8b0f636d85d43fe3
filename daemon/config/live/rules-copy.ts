// A second copy of the rules in force, outside the data directory, for as long as the settings have other rules: those of a
// replica are often outdated. Without it, a loss of that directory would export what the site hides.

import { readFileSync, rmSync } from 'node:fs';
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
  readonly #cluster: string;

  constructor(places: OutsidePlaces, cluster: string) {
    this.#places = places;
    this.#cluster = cluster;
  }

  read(): RulesRecord | undefined {
    const copies = findOutside(this.#places, 'rules').map((file) =>
      ifAccessible(() => rulesCopySchema.parse(JSON.parse(readFileSync(file, 'utf8')))),
    );
    // Another site may use this data directory by now.
    return copies.find((copy) => copy?.cluster === this.#cluster)?.record;
  }

  write(record: RulesRecord): void {
    const text = `${JSON.stringify({ cluster: this.#cluster, record })}\n`;
    writeOutside(this.#places, 'rules', (file) => replaceFile(file, text));
  }

  remove(): void {
    for (const file of findOutside(this.#places, 'rules')) ifAccessible(() => rmSync(file));
  }
}
