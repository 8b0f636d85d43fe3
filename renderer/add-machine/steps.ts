// How far a new machine has come. A step is only ticked off by what the pool, or the machine itself, reports now.

import { describeError } from '../../proto/errors.ts';
import type {
  Condition,
  ManagedSite,
  SiteReport,
  State,
} from '../../proto/gen/syncer/control/v1/control.ts';
import type { InstallerDownload } from '../../proto/gen/syncer/control/v1/upgrade.ts';
import { having } from '../../proto/status/conditions.ts';
import { presentReport } from '../../proto/status/fleet.ts';
import { renderText } from '../../proto/status/health.ts';
import { isLimited } from '../../proto/status/limited.ts';
import { siteTones } from '../../proto/status/site-kinds.ts';
import { siteReport } from '../../proto/status/site-report.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';
import { withCommandsAt } from '../../proto/text/commands-at.ts';
import type { Translate } from '../../proto/text/translate.ts';
import type { Tone } from '../components/tone.ts';
import { syncFacts } from './flows.ts';

interface Finding {
  readonly tone: Tone;
  readonly text: string;
  readonly remedy?: string;
}

export interface Step extends Finding {
  readonly id: 'download' | 'pool' | 'manager' | 'registry' | 'sync' | 'boot';
}

export interface ArrivalFacts {
  readonly name: string;
  /** Empty if it grants nothing, and so sends no report. */
  readonly manager: string;
  /** False while only a former machine has its name. */
  readonly hasJoined?: boolean;
  readonly state: State;
  readonly isOutdated: boolean;
  /** All sites that this machine manages. */
  readonly managed: readonly ManagedSite[];
  /** Set if the line installs the program. */
  readonly download?: InstallerDownload | undefined;
}

/** `t` is that of the shown site. */
export function arrivalSteps(facts: ArrivalFacts, t: Translate): readonly Step[] {
  const { name, manager, state, isOutdated } = facts;
  const managed = facts.managed.find((site) => site.name === name);
  const report = presentReport(managed);
  const findings: [Step['id'], Finding | undefined][] = [['pool', membership(facts, t)]];
  const download = downloadOf(facts, t);
  if (download !== undefined) findings.unshift(['download', download]);
  if (manager !== '') {
    findings.push(
      ['manager', management(managed, facts, t)],
      ['registry', report && registry(report, state.nowMs, withCommandsAt(t, name))],
    );
  }
  const sync = synchronisation(facts, t);
  if (manager !== '' || sync !== undefined) findings.push(['sync', sync]);
  const unknown: Finding = {
    tone: 'unknown',
    text: t(isOutdated ? 'ui.state.unknown' : 'ui.wizard.tick.later'),
  };
  const steps = findings.map(([id, finding = unknown], at): Step => {
    const isDue = findings.slice(0, at).every(([, before]) => before?.tone === 'good');
    return { id, ...(isDue && !isOutdated ? finding : unknown) };
  });
  if (report?.startsAtBoot !== false) return steps;
  const [text, remedy] = [t('ui.add.tick.no-boot'), t('ui.add.tick.no-boot-remedy')];
  return [...steps, { id: 'boot', tone: 'warn', text, remedy }];
}

/** A machine that joins without the whole file has got the program in another way. */
function downloadOf(facts: ArrivalFacts, t: Translate): Finding | undefined {
  const { download } = facts;
  if (download === undefined) return undefined;
  const percent = Math.floor((100 * download.sentBytes) / download.size);
  if (percent < 100 && isMember(facts)) return undefined;
  return { tone: percent < 100 ? 'busy' : 'good', text: t('ui.add.tick.download', { percent }) };
}

function isMember({ name, state, hasJoined }: ArrivalFacts): boolean {
  return hasJoined !== false && state.pool?.sites.includes(name) === true;
}

function membership(facts: ArrivalFacts, t: Translate): Finding {
  const { name, state } = facts;
  if (!isMember(facts)) return { tone: 'busy', text: t('ui.add.tick.waiting') };
  const isConnected = state.members?.members.some(
    ({ cluster, status }) => cluster === name && status === 'alive',
  );
  return isConnected === true
    ? { tone: 'good', text: t('ui.add.tick.joined', { limited: isLimited(state, name) }) }
    : { tone: 'busy', text: t('ui.add.tick.connecting') };
}

function registry(report: SiteReport, nowMs: number, t: Translate): Finding {
  const answers = report.registryState === 'answering';
  const cause = report.conditions
    .filter(having('step', 'registry'))
    .find(({ severity }) => !answers || severity === 'error');
  if (cause !== undefined) return explained(cause, nowMs, t);
  return answers
    ? { tone: 'good', text: t('ui.add.tick.answers', { address: report.registryAddress }) }
    : { tone: 'busy', text: t('ui.wizard.tick.reading') };
}

/** Returns nothing if no site can tell. A third site that is away, or has trouble of its own, does not take the tick away. */
function synchronisation(
  { name, state, managed }: ArrivalFacts,
  t: Translate,
): Finding | undefined {
  const shown = state.identity?.cluster ?? '';
  const reports = new Map(
    managed.flatMap((site) => {
      const report = presentReport(site);
      const isSite = state.pool?.sites.includes(site.name) === true;
      return report !== undefined && isSite ? [[site.name, report] as const] : [];
    }),
  );
  if (!isWorkstation(state)) reports.set(shown, siteReport(state));
  const { count, total, missing, other } = syncFacts(name, shown, reports);
  const explainedAt = (site: string, isCause: (one: Condition) => boolean) => {
    const cause = reports.get(site)?.conditions.find(isCause);
    return cause && explained(cause, state.nowMs, site === shown ? t : withCommandsAt(t, site));
  };
  const error = explainedAt(name, ({ severity }) => severity === 'error');
  if (error !== undefined) return error;
  const flow = missing ?? (count === 0 ? other : undefined);
  if (flow === undefined) {
    if (count > 0) return { tone: 'good', text: t('ui.add.tick.in-sync', { count, total }) };
    const isAlone = reports.has(name) && state.pool?.sites.length === 1;
    return isAlone ? { tone: 'off', text: t('ui.add.tick.alone') } : undefined;
  }
  const { from, to, state: kind = 'unknown' } = flow;
  const text = t('ui.add.tick.flow', { from, to, state: t(`health.site.word.${kind}`) });
  const cause =
    explainedAt(to, ({ subject }) => subject === from) ??
    explainedAt(from, ({ subject }) => subject === to) ??
    (missing === undefined ? explainedAt(name, () => true) : undefined);
  if (cause !== undefined) return { ...cause, text: `${text} ${cause.text}` };
  return { tone: siteTones[kind] === 'busy' ? 'busy' : 'warn', text };
}

/** A report only shows that the machine reaches its manager. */
function management(
  site: ManagedSite | undefined,
  { name, manager }: ArrivalFacts,
  t: Translate,
): Finding {
  if (site?.requestFailure !== undefined) {
    const { cause, detail } = site.requestFailure;
    const parameters = { site: name, reports: 'true', cause, detail };
    const { remedy } = describeError({ code: 'manage.away', parameters }, t);
    return { tone: 'bad', text: t('ui.manage.unreached', parameters), remedy };
  }
  const stage = site?.answers === true ? 'answers' : site?.connected === true ? 'reports' : 'none';
  return {
    tone: stage === 'answers' ? 'good' : 'busy',
    text: t('ui.add.tick.manager', { manager, stage }),
  };
}

/** A machine of which only the membership is known is not said to be set up. */
export function arrivalTitle(
  steps: readonly Step[],
  name: string,
  t: Translate,
  replaces = false,
): string {
  const left = steps.filter(({ tone }) => tone !== 'good' && tone !== 'off');
  if (steps.length === 0 || left.some(({ id }) => id !== 'boot'))
    return t(replaces ? 'ui.machines.replacing' : 'ui.add.adding', { name });
  if (left.length > 0) return t('ui.add.until-reboot', { name });
  return t(steps.some(({ id }) => id === 'sync') ? 'ui.add.done' : 'ui.add.joined', { name });
}

function explained({ severity, text, remedy }: Condition, nowMs: number, t: Translate): Finding {
  const [said = '', advice = ''] = [text, remedy].map((one) => one && renderText(one, t, nowMs));
  return { tone: severity === 'error' ? 'bad' : 'warn', text: said, remedy: advice };
}
