// Writes a configuration as a file of ours that needs no flags, no file of the Go syncer and none of its defaults.

import path from 'node:path';
import { Document } from 'yaml';
import { redacted } from '../../../proto/text/redact.ts';
import type { ConfigEntry } from '../load.ts';

const pathKey = /(?:^|\.)(?:dataDir|ca|cert|key)$/;

/** Returns the YAML text, and the keys that it lacks because their values are secret. */
export function converted(
  entries: readonly ConfigEntry[],
  workingDirectory: string,
): { readonly text: string; readonly secrets: readonly string[] } {
  const set = entries.filter(({ source }) => source.kind !== 'default');
  const document = new Document({});
  for (const { key, value } of set) {
    if (value === redacted) continue;
    const isPath = pathKey.test(key) && typeof value === 'string' && value !== 'none';
    document.setIn(key.split('.'), isPath ? path.resolve(workingDirectory, value) : value);
  }
  const secrets = set.filter(({ value }) => value === redacted).map(({ key }) => key);
  return { text: String(document), secrets };
}
