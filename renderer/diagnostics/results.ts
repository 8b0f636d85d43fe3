// The results of the self-checks as a verdict, and in the order of the page.

import { isPeerCheck, peersCheckId } from '../../proto/status/checks.ts';
import type { DiagnosticResult, Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../proto/status/health.ts';
import type { Tone } from '../components/tone.ts';

export interface Result extends DiagnosticResult {
  /** When it arrived, by this machine's clock. */
  readonly atMs: number;
}

export interface ResultGroup {
  readonly name: 'problem' | 'sites' | 'here' | 'skipped';
  readonly results: readonly Result[];
}

const settings: Readonly<Record<string, string>> = {
  registry: 'registry.addresses',
  'read-load': 'registry.maxReadShare',
  'bind-address': 'gossip.bind',
  ports: 'gossip.bind',
  'advertise-address': 'gossip.advertise',
  'join-names': 'gossip.join',
  'join-ports': 'gossip.join',
  site: 'clusterName',
  'sign-in': 'ui.signIn.issuer',
};

/** Returns the key of the setting that may cause the result. A registry that only gets a warning was reached. */
export function settingOf({ id, status }: DiagnosticResult): string | undefined {
  return id === 'registry' && status !== 'fail' ? undefined : settings[id];
}

export function isProblem({ status }: DiagnosticResult): boolean {
  return status !== 'ok' && status !== 'skipped';
}

export function countsOf(results: readonly DiagnosticResult[]) {
  const count = (wanted: string): number =>
    results.filter(({ status }) => status === wanted).length;
  const [ok, fail, skipped] = [count('ok'), count('fail'), count('skipped')];
  return { ok, fail, skipped, warn: results.length - ok - fail - skipped };
}

/** Problems come first, failures before warnings, and other sites before this one. Empty groups are left out. */
export function groupsOf(results: readonly Result[]): readonly ResultGroup[] {
  const rankOf = ({ id, status }: Result): number =>
    (status === 'fail' ? 0 : 3) + (id === peersCheckId ? 0 : isPeerCheck(id) ? 1 : 2);
  const nameOf = (result: Result): ResultGroup['name'] => {
    if (isProblem(result)) return 'problem';
    if (isPeerCheck(result.id)) return 'sites';
    return result.status === 'ok' ? 'here' : 'skipped';
  };
  // Results arrive as their checks end, so their order would differ from run to run.
  const sorted = results.toSorted((a, b) => rankOf(a) - rankOf(b) || a.id.localeCompare(b.id));
  return (['problem', 'sites', 'here', 'skipped'] as const)
    .map((name) => ({ name, results: sorted.filter((result) => nameOf(result) === name) }))
    .filter((group) => group.results.length > 0);
}

/** A run that is under way or has broken off is never called good. */
export function judgeResults(
  results: readonly DiagnosticResult[],
  run: 'running' | 'broken' | 'done',
): { readonly tone: Tone; readonly text: Text } {
  if (run === 'running') return { tone: 'busy', text: textOf('ui.diagnostics.verdict.running') };
  const { ok, warn, fail } = countsOf(results);
  const sites = results.find(({ id, status }) => id === peersCheckId && status === 'fail');
  if (sites !== undefined) return { tone: 'bad', text: textOf('ui.diagnostics.verdict.no-site') };
  if (fail > 0) return { tone: 'bad', text: textOf('ui.diagnostics.verdict.failed', { fail }) };
  if (warn > 0) return { tone: 'warn', text: textOf('ui.diagnostics.verdict.warned', { warn }) };
  if (run === 'broken' || ok === 0) {
    return { tone: 'unknown', text: textOf('ui.diagnostics.verdict.unknown') };
  }
  return { tone: 'good', text: textOf('ui.diagnostics.verdict.passed') };
}
