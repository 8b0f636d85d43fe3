// A move from the Eureka of this site to a Nacos. The daemon's own code gives the verdict.

import { judgeMove } from '../../../daemon/api/control/move/verdict.ts';
import type {
  FinishedMove,
  MoveReport,
  MoveRequest,
  MoveSide,
  MoveSite,
  MoveStep,
  RecordedMove,
} from '../../../proto/gen/syncer/control/v1/move.ts';
import { MoveFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { DaemonHandlers } from '../../../proto/ipc/contract.ts';
import { RemoteError } from '../../../proto/ipc/verbs.ts';
import { moveCountsOf, moveServicesOf } from './move-services.ts';
import type { Scenario } from './scenario.ts';
import { ownCluster, ownKindOf, sitesOf } from './sites.ts';

type Handlers = Pick<DaemonHandlers, 'moves' | 'move' | 'startMove' | 'finishMove' | 'cancelMove'>;

const directory = '/var/lib/syncer/new-site';
const backup = '/var/lib/syncer/retired/beijing-2026-11-24';

export function fakeMove(scenario: Scenario, now: () => number): Handlers {
  const others = sitesOf(scenario);
  const sites: MoveSite[] = [
    { name: ownCluster, kind: ownKindOf(scenario), own: true },
    ...others.map(({ name, registryKind: kind }) => ({ name, kind, own: false })),
  ];
  const all = moveServicesOf(scenario);
  const counts = moveCountsOf(all);
  const isMoving = scenario.startsWith('move') || scenario === 'crowded';
  let move: RecordedMove | undefined = isMoving
    ? { from: ownCluster, to: others[0]?.name ?? '', sinceMs: now() - 9 * 86_400_000 }
    : undefined;
  let finished: FinishedMove | undefined;

  const sideOf = (name: string, at: 'atOld' | 'atNew'): MoveSide => {
    const site = sites.find((one) => one.name === name);
    if (site === undefined) throw errorOf(step('move.no-site', { site: name }));
    const isSilent = others.some((one) => one.name === name && one.link !== 'connected');
    return {
      site,
      state: isSilent ? 'silent' : 'current',
      instances: all.reduce((sum, service) => sum + service[at], 0),
      hidden: 0,
      callers: site.kind === 'eureka' ? 'never' : 'told',
      missingCopies: isSilent ? undefined : 0,
      provenEqualMs: now() - 8_000,
    };
  };
  const reportOf = (request: Partial<Omit<MoveRequest, 'except'>> = {}): MoveReport => {
    const { text = '', states = [], offset = 0, limit = 200 } = request;
    const from = sideOf(request.from ?? move?.from ?? '', 'atOld');
    const to = sideOf(request.to ?? move?.to ?? '', 'atNew');
    const recorded = move?.from === from.site?.name && move?.to === to.site?.name;
    const wanted = all.filter(
      ({ name, state }) =>
        name.toLowerCase().includes(text.toLowerCase()) &&
        (states.length === 0 || states.includes(state)),
    );
    return {
      ...judgeMove({
        from,
        to,
        counts,
        clients: 0,
        oldFacts: MoveFacts.fromPartial({}),
        knownAtOld: 0,
      }),
      from,
      to,
      recorded,
      sinceMs: recorded ? move?.sinceMs : undefined,
      measuredMs: now(),
      counts,
      services: wanted.slice(offset, offset + limit),
      total: wanted.length,
      otherCallers: [],
      leftOut: [],
    };
  };
  const pair = () => ({ from: move?.from ?? '', to: move?.to ?? '' });
  const end = (refusal: MoveStep | undefined, force: boolean): void => {
    if (refusal !== undefined && !force) throw errorOf(refusal);
    move = undefined;
  };

  return {
    moves: async () => ({
      moves: move === undefined ? [] : [move],
      sites,
      secondDaemon: undefined,
      finished,
    }),
    move: async (request) => reportOf(request),
    async startMove({ from, to, registry }) {
      if (registry !== '' && !registry.includes(':8848')) {
        throw errorOf(
          step('move.no-registry', { address: registry, detail: 'connect ECONNREFUSED' }),
        );
      }
      move = { from: from || ownCluster, to: to || `${ownCluster}-2`, sinceMs: now() };
      if (registry !== '') sites.push({ name: move.to, kind: 'nacos', own: false });
      return { move, secondDaemon: undefined, steps: [] };
    },
    async finishMove({ dryRun, force }) {
      const report = reportOf();
      const { from, to } = pair();
      const refusal = report.verdict === 'yes' ? undefined : step('move.not-ready', { from });
      const steps = [
        step('withdraw', { site: from }, { count: counts.onlyNew }),
        step('retire', { site: from }),
        step('switch', { from, to, backup }),
      ];
      if (!dryRun) {
        end(refusal, force);
        finished = { from: report.from?.site, to: report.to?.site, finishedMs: now(), backup };
      }
      return { report, steps, refusal };
    },
    async cancelMove({ dryRun, force }) {
      const { to } = pair();
      const refusal = step('move.only-new', pair(), { count: counts.onlyNew });
      const steps = [step('remove-second', { to, directory }), step('retire', { site: to })];
      if (!dryRun) end(refusal, force);
      return { steps, onlyNew: counts.onlyNew, refusal };
    },
  };
}

function step(code: string, texts: MoveStep['texts'], numbers: MoveStep['numbers'] = {}): MoveStep {
  return { code, texts, numbers };
}

function errorOf({ code, texts, numbers }: MoveStep): RemoteError {
  return new RemoteError({ code, parameters: { ...texts, ...numbers }, message: code });
}
