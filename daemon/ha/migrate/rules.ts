// `syncer replicas migrate sqlite` hands the rules of the site to the single syncer, whose file may not have them.

import { SyncerError } from '../../../proto/errors.ts';
import { readSiteRules } from '../site-rules.ts';
import type { EtcdKv } from '../../support/etcd/kv.ts';
import { makeDirectory } from '../../../proto/system/make-directory.ts';
import { openRules, type RulesStart } from '../../config/live/active-rules.ts';

/** Stores the rules in etcd in the data directory, unless it has newer ones. Rejects with `cluster.*` or `data-dir.*`. */
export async function migrateRules(etcd: EtcdKv, start: RulesStart): Promise<void> {
  const { dataDir: directory, node } = start.config;
  const site = await readSiteRules(etcd);
  if (site === undefined || site.awaited?.node === node) return;
  const rules = await openRules(start, (cause) => {
    throw new SyncerError('data-dir.unusable', { directory, reason: String(cause) }, cause);
  });
  if (rules.site?.id === site.id && rules.site.revision >= site.revision) return;
  makeDirectory(directory);
  rules.adopt(site);
  rules.started();
}
