// Decides whether an export may be given to a Go syncer, which removes at once whatever an answer lacks.

import { decodeHealthReason } from '../../model/health-reason.ts';
import type { ExportRecord, ExportSource } from '../../model/records.ts';

export class CompleteExport {
  readonly source: ExportSource;
  /** The instances of the last complete export. */
  #keys: readonly string[] | undefined;

  constructor(source: ExportSource) {
    this.source = source;
  }

  /**
   * Returns the records, or `undefined` if some may be missing. While the registry is away or in doubt, they are
   * complete if each instance of the last complete export is still there, or was seen leaving.
   */
  records(): readonly ExportRecord[] | undefined {
    const { ready, health } = this.source;
    if (!ready) return undefined;
    const records = [...this.source.records()];
    const keys = records.filter(({ kind }) => kind === 'instance').map(({ key }) => key);
    if (health.state !== 'healthy') {
      // A reason without a code is not about the registry: a replica does not hear its leader, for example.
      if (decodeHealthReason(health.reason).code === undefined) return undefined;
      const known = new Set([...keys, ...(this.source.removed?.() ?? []).map(({ key }) => key)]);
      if (this.#keys?.every((key) => known.has(key)) !== true) return undefined;
    }
    this.#keys = keys;
    return records;
  }
}
