// Checks 5 and 6 at the workstation: it shows no site better than that site does, and after a recovery
// exactly those that it manages. It then also reaches each of their syncers.

import { judgeStatus } from '../../../proto/status/verdict.ts';
import type { Finding } from '../history.ts';
import { isMember } from '../model/model.ts';
import type { Pool } from '../pool/pool.ts';

export async function wrongReports(pool: Pool, isRecovered: boolean): Promise<Finding[]> {
  const { json, error } = await pool.workstation!.syncer.ask('sites');
  if (json === undefined) return [{ kind: 'crash:workstation', sites: [], detail: error }];
  const findings: Finding[] = [];
  for (const site of pool.model.sites) {
    const reportOf = (name: string) => json.clusters.find((one: any) => one.name === name)?.report;
    const report = reportOf(site.name);
    const fail = (kind: string, shown = report): void =>
      void findings.push({
        kind,
        sites: [site.id],
        detail: `${site.name} is shown as ${JSON.stringify(shown)}`,
      });
    const states = await Promise.all(
      pool.daemons([site]).map(({ syncer }) => syncer.read('getState', { strict: true })),
    );
    const isGood = states.some((state) => state && judgeStatus(state).tone === 'good');
    if (report?.verdict.tone === 'good' && !isGood) fail('false-green:report');
    if (!isRecovered || !isMember(site)) continue;
    const grants = site.decisions.map(({ isManaged = false }) => isManaged);
    if (report?.connected === false || !grants.includes(report !== undefined)) fail('stuck:report');
    for (const { cluster, node } of states.flatMap((state) => state?.identity ?? [])) {
      if (cluster !== site.name || report === undefined) continue;
      const reply = await pool.workstation!.syncer.ask(`managers list --at ${cluster}/${node}`);
      if (!reply.isOk)
        findings.push({ kind: 'stuck:locked-out', sites: [site.id], detail: reply.error });
    }
    const former = site.names
      .filter((name) => name !== site.name)
      .map(reportOf)
      .find(Boolean);
    if (former !== undefined) fail('stuck:former-report', former);
  }
  return findings;
}
