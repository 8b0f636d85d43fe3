// A move from the registry of our own site to a Nacos: what both sites tell, and the steps that start and end it.

import type { MoveSteps } from '../../../daemon/move/report/ports.ts';
import { telling } from '../../../daemon/move/report/report.fixture.ts';
import type { SiteService } from '../../../daemon/model/move.ts';
import { SyncerError, type ErrorCode } from '../../../proto/errors.ts';
import type { FinishedMove, MoveStep } from '../../../proto/gen/syncer/control/v1/move.ts';
import { MoveFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { moveServicesOf } from './move-services.ts';
import { newSite, ownSiteName } from './sites.ts';
import type { Situation } from './situation.ts';

const directory = '/var/lib/syncer/new-site';
const backup = '/var/lib/syncer/retired/beijing-2026-11-24';

export function moveOf(situation: Situation) {
  const { scenario, clock } = situation;
  let finished: FinishedMove | undefined;
  const services: { old?: readonly SiteService[]; new?: readonly SiteService[] } = {};

  const siteServices = (site: string): readonly SiteService[] => {
    const side = site === ownSiteName ? 'old' : 'new';
    return (services[side] ??= moveServicesOf(scenario, side));
  };
  /** One entry for each instance. One service does not look anything up there yet. */
  const subscribers = (site: string): readonly string[] =>
    siteServices(site)
      .slice(0, 40)
      .filter(({ here }) => here.name !== 'route-planner')
      .flatMap(({ here, instances }) => Array<string>(instances).fill(here.name));
  /** Only the new registry names its clients. */
  const moveFacts = async (site: string): Promise<MoveFacts> => ({
    ...(site === ownSiteName
      ? MoveFacts.create({ answering: true, callers: 'never', content: {} })
      : telling(ownSiteName, { invoices: subscribers(site) })),
    missingCopies: 0,
    provenAgoMs: 8_000,
  });
  const pair = () => ({ from: situation.move?.from ?? '', to: situation.move?.to ?? '' });
  const end = (refusal: MoveStep | undefined, force: boolean): void => {
    if (refusal !== undefined && !force) {
      throw new SyncerError(refusal.code as ErrorCode, { ...refusal.texts, ...refusal.numbers });
    }
    situation.move = undefined;
  };

  const moves: MoveSteps = {
    pair: () => undefined,
    secondDaemon: () => undefined,
    health: () => undefined,
    finished: () => finished,
    async start({ from, to, registry }) {
      if (registry !== '' && !registry.includes(':8848')) {
        const detail = 'connect ECONNREFUSED';
        throw new SyncerError('move.no-registry', { address: registry, detail });
      }
      const move = { from: from || ownSiteName, to: to || newSite.name, sinceMs: clock.nowMs() };
      situation.move = move;
      if (registry !== '') situation.sites = [...situation.sites, { ...newSite, name: move.to }];
      return { move, secondDaemon: undefined, steps: [] };
    },
    async finish({ dryRun, force }, _by, readReport) {
      const { from, to } = pair();
      const report = await readReport(from, to);
      const refusal = report.verdict === 'yes' ? undefined : step('move.not-ready', { from });
      const steps = [
        step('withdraw', { site: from }, { count: report.counts?.onlyNew ?? 0 }),
        step('retire', { site: from }),
        step('switch', { from, to, backup }),
      ];
      if (!dryRun) {
        end(refusal, force);
        finished = {
          from: report.from?.site,
          to: report.to?.site,
          finishedMs: clock.nowMs(),
          backup,
        };
      }
      return { report, steps, refusal };
    },
    async cancel({ dryRun, force }, _by, readReport) {
      const { from, to } = pair();
      const onlyNew = (await readReport(from, to)).counts?.onlyNew ?? 0;
      const refusal = step('move.only-new', { from, to }, { count: onlyNew });
      const steps = [step('remove-second', { to, directory }), step('retire', { site: to })];
      if (!dryRun) end(refusal, force);
      return { steps, onlyNew, refusal };
    },
  };
  return { moves, moveFacts, siteServices };
}

function step(code: string, texts: MoveStep['texts'], numbers: MoveStep['numbers'] = {}): MoveStep {
  return { code, texts, numbers };
}
