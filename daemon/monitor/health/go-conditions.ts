// What a person has to know about the Go syncers in the pool.

import { maxAnswerBytes, type GoSite } from '../../model/go-site.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput } from './input.ts';

/** From this share of the limit on, the size of our answer is a warning. */
const largeShare = 0.75;

export function goConditions({
  view,
  members = [],
  sync,
  pool,
}: HealthInput): readonly Condition[] {
  const sites = view?.goSites?.filter(({ version }) => version !== '2.0') ?? [];
  const running = view?.peers.filter(({ presence }) => presence === 'live') ?? [];
  const unsupported = running.filter(
    ({ cluster, replicates }) => !replicates && !sites.some((site) => site.cluster === cluster),
  );
  const sameNamed = members.filter((member) => {
    const tags = member.info;
    return member.status === 'alive' && tags?.api === 0 && tags.cluster === sync.cluster;
  });
  // A Go syncer reads the mapping of a site by the beginning of its keys.
  const alike = running.filter(
    ({ cluster }) =>
      (cluster.startsWith(sync.cluster) || sync.cluster.startsWith(cluster)) &&
      sites.some((site) => site.cluster !== cluster),
  );
  return [
    ...sites.flatMap(siteConditions),
    ...unsupported.map(({ cluster: subject }) => {
      const isVersion2 = view?.goSites?.some(({ cluster }) => cluster === subject) === true;
      // In an open pool, only a review after an upgrade or a restore turns the exchange off.
      const refusal = pool?.standing === 'closed' ? 'closed' : 'review';
      const values = { why: isVersion2 ? 'version' : refusal };
      return condition('peer-foreign-version', { subject, values });
    }),
    ...sameNamed.map(({ name }) => condition('go-same-name', { subject: name })),
    ...alike.map(({ cluster }) =>
      condition('go-similar-name', { subject: cluster, values: { own: sync.cluster } }),
    ),
  ];
}

function siteConditions(site: GoSite): readonly Condition[] {
  const { cluster: subject, version = '', problem, callerHost: host, answerBytes = 0 } = site;
  const percent = Math.floor((100 * answerBytes) / maxAnswerBytes);
  const values = { version, known: String(version !== ''), host, percent };
  const found = [condition('go-syncer', { subject, values })];
  // The state of our registry or of the leader explains an incomplete export.
  if (problem !== undefined && problem !== 'incomplete') {
    found.push(condition(`go-${problem}`, { subject, values }));
  }
  if (problem !== 'too-large' && answerBytes >= largeShare * maxAnswerBytes) {
    found.push(condition('go-near-limit', { subject, values }));
  }
  return found;
}
