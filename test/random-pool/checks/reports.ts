// Checks 5 and 6 at the workstation: it shows no site better than that site does, and after a recovery exactly those that it manages.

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
    const former = site.names
      .filter((name) => name !== site.name)
      .map(reportOf)
      .find(Boolean);
    if (former !== undefined) fail('stuck:former-report', former);
  }
  return findings;
}
