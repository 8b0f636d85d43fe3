// The checks of other sites: one for each (`peer:NAME`), and `peers`, which fails if none of them answers.

import { peerCheckId, peersCheckId } from '../../../proto/status/checks.ts';
import { fail, ok, skipped, warn, type Check, type CheckContext, type OtherSite } from './check.ts';
import { probeSite, type SiteFinding } from './site-probe.ts';
import { findingByClock, findingByRoute, withRoute, withTunnelFailure } from './site-route.ts';
import { isRegistryFailure } from '../../model/health-reason.ts';
import { originUnknown } from '../health/peer-conditions.ts';

/** Sites that are tried at a time. With the timeouts of a probe, 200 unreachable sites take 16 s. */
const parallelSites = 64;
/** No further site is tried after this time. */
const budgetMs = 20_000;

/** Returns the checks for one run. Each site is tried once, however many checks ask for it. */
export function peerChecks({
  others,
  clock,
  running,
  isWorkstation,
}: CheckContext): readonly Check[] {
  const sites = others?.sites ?? [];
  const deadlineMs = clock.monotonicMs() + budgetMs;
  const lanes: Promise<unknown>[] = [];
  const findings = new Map<OtherSite, Promise<SiteFinding | undefined>>();

  /** Resolves with `undefined` if there was no time left. */
  const findingOf = (site: OtherSite): Promise<SiteFinding | undefined> => {
    const known = findings.get(site);
    if (known !== undefined) return known;
    const byRoute =
      findingByClock(site, running) ??
      withTunnelFailure(findingByRoute(site, running?.routes, isWorkstation), site, running);
    if (byRoute !== undefined) return Promise.resolve(byRoute);
    const lane = findings.size % parallelSites;
    const finding = Promise.allSettled([lanes[lane]]).then(() =>
      others === undefined || clock.monotonicMs() > deadlineMs
        ? undefined
        : probeSite(site, others).then((found) =>
            withRoute(found, site, running?.routes, running?.securityMode),
          ),
    );
    lanes[lane] = finding;
    findings.set(site, finding);
    return finding;
  };

  const each = sites.map((site): Check => ({
    id: peerCheckId(site.cluster),
    async run() {
      const { status, text, remedy } =
        (await findingOf(site)) ?? skipped('doctor.text.peer-untried');
      const peer = running?.sync.peers.find(({ cluster }) => cluster === site.cluster);
      if (status !== 'ok' || peer?.link !== 'connected' || !isRegistryFailure(peer.originReason))
        return { status, text, remedy };
      const failure = originUnknown(peer);
      return { status: 'warn', text: failure.text, remedy: failure.remedy };
    },
  }));
  const all: Check = {
    id: peersCheckId,
    async run() {
      if (sites.length === 0) return skipped('doctor.text.peers-none');
      const found = await Promise.all(sites.map(findingOf));
      const total = found.filter((one) => one?.status !== 'skipped').length;
      const values = { count: found.filter((one) => one?.answers).length, total };
      // A site that was not tried may well answer.
      if (values.count === 0 && total < sites.length) return skipped('doctor.text.needs-daemon');
      const handshake = 'health.route-remedy.handshake';
      if (values.count === 0 && found.some((one) => one?.remedy?.key === handshake))
        return fail('doctor.text.peers-handshake', handshake, values);
      const stalled = 'health.route-remedy.stalled';
      if (values.count === 0 && found.every((one) => one?.remedy?.key === stalled))
        return fail('doctor.text.peers', stalled, values);
      if (values.count === 0)
        return fail(
          'doctor.text.peers',
          isWorkstation === true ? 'doctor.remedy.relays-cut-off' : 'doctor.remedy.peers-none',
          values,
        );
      if (values.count === total) return ok('doctor.text.peers', values);
      return warn('doctor.text.peers', 'doctor.remedy.peers-some', values);
    },
  };
  return [...each, all];
}
