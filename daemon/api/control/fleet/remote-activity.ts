// Records in the manager's own activity log what people have done through it at other sites. Any request that changes
// something gets an entry, so a new one needs no code here.

import { codeOf } from '../../../../proto/actions/action.ts';
import { changesSomething } from '../../../../proto/control/request-spec.ts';
import { requests, type ControlMethod } from '../../../../proto/control/requests.ts';
import type { Person } from '../../../../proto/gen/syncer/control/v1/control.ts';
import type { UpgradeState } from '../../../../proto/gen/syncer/control/v1/upgrade.ts';
import { isPassing } from '../../../../proto/program/send.ts';
import { isRecord } from '../../../../proto/rules/pairing.ts';
import { because } from '../../../model/reason.ts';
import type { AuditLog } from '../../../store/ports.ts';
import type { Clock, Timer } from '../../../support/clock.ts';
import { expiringMap } from '../../../support/expiring-map.ts';
import { withoutControls } from './untrusted.ts';

export interface Forwarded {
  readonly method: ControlMethod;
  readonly site: string;
  /** Empty for whichever syncer answers. */
  readonly node: string;
  readonly person: Person;
  readonly request: unknown;
}

type Result = 'done' | 'failed' | 'unconfirmed' | 'undone';
type Deed = Omit<Forwarded, 'request' | 'method'> & Readonly<Record<'method' | 'about', string>>;

/** The only fields that are recorded. Any other may hold a secret. */
const namingFields = ['action', 'cluster', 'site', 'peer', 'node', 'name', 'from', 'to', 'role'];
/** They only prepare an upgrade or an invitation, so only their refusal is recorded. */
const preparations: ReadonlySet<string> = new Set([
  'offerUpgrade',
  'offerInstaller',
  'sendProgram',
]);
const lostAnswers: ReadonlySet<string> = new Set(['manage.interrupted', 'manage.timeout']);
/** The longest that one syncer takes, which is for an upgrade and its trial. */
const longestMs = 900_000;
const maxAboutLength = 300;

export class RemoteActivity {
  readonly #audit: Pick<AuditLog, 'append'>;
  readonly #clock: Clock;
  /** By deed and result: the syncers of the site for which the last entry stands. */
  readonly #recorded;
  /** By syncer: the upgrades that have begun. Each gets its entry when the result is known. */
  readonly #upgrades = new Map<string, { readonly deed: Deed; readonly timer: Timer }>();

  constructor(audit: Pick<AuditLog, 'append'>, clock: Clock) {
    this.#audit = audit;
    this.#clock = clock;
    this.#recorded = expiringMap<string, readonly string[]>(clock, {
      ttlMs: longestMs,
      max: 10_000,
    });
  }

  answered(sent: Forwarded, answer: unknown): void {
    const { method } = sent;
    if (method === 'getUpgrade') this.#follow(sent, answer as UpgradeState);
    if (!isChange(sent) || preparations.has(method)) return;
    const deed = deedOf(sent);
    if (method === 'startUpgrade') this.#beginUpgrade(deed);
    else if (method === 'confirmUpgrade')
      this.#record({ ...deed, method: this.#takeUpgrade(sent)?.method ?? method }, 'done');
    else {
      const [problem] = listIn(answer, 'problems');
      this.#record(deed, problem ? 'failed' : 'done', textIn(problem, 'code'));
    }
  }

  failed(sent: Forwarded, error: unknown): void {
    if (!isChange(sent)) return;
    const [deed, code = 'internal.bug'] = [deedOf(sent), codeOf(error)];
    const isLost = lostAnswers.has(code);
    // Clients repeat the steps of an upgrade.
    const isRepeated =
      isPassing(error) && (preparations.has(sent.method) || this.#upgrades.has(syncerOf(sent)));
    if (isRepeated) return;
    if (isLost && sent.method === 'startUpgrade') this.#beginUpgrade(deed);
    else this.#record(deed, isLost ? 'unconfirmed' : 'failed', code, isPassing(error) && !isLost);
  }

  /** Records the upgrades whose result is still open. */
  close(): void {
    for (const { deed } of this.#upgrades.values()) this.#giveUp(deed);
  }

  #beginUpgrade(deed: Deed): void {
    if (this.#upgrades.get(syncerOf(deed))?.deed.about === deed.about) return;
    this.#giveUp(deed);
    const timer = this.#clock.after(longestMs, () => this.#giveUp(deed));
    this.#upgrades.set(syncerOf(deed), { deed, timer });
  }

  /** A syncer undoes an upgrade by itself, so only its state says so. */
  #follow(sent: Forwarded, { version, switching, trial, undone }: UpgradeState): void {
    const { deed } = this.#upgrades.get(syncerOf(sent)) ?? {};
    if (deed === undefined || switching || trial !== undefined) return;
    if (version !== deed.about && undone === undefined) return;
    this.#takeUpgrade(deed);
    if (version === deed.about) this.#record(deed, 'done');
    else this.#record(deed, 'undone', undone?.reason);
  }

  #giveUp(at: Pick<Deed, 'site' | 'node'>): void {
    const deed = this.#takeUpgrade(at);
    if (deed !== undefined) this.#record(deed, 'unconfirmed');
  }

  #takeUpgrade(at: Pick<Deed, 'site' | 'node'>): Deed | undefined {
    const { deed, timer } = this.#upgrades.get(syncerOf(at)) ?? {};
    timer?.cancel();
    this.#upgrades.delete(syncerOf(at));
    return deed;
  }

  /** The same success at the other syncers of a site is one deed, and so is a failure that clients retry. */
  #record(deed: Deed, result: Result, why = '', isRetried = false): void {
    const { method, site, node, person: by, about } = deed;
    const key = JSON.stringify([by.name, site, method, about, result, why]);
    const nodes = this.#recorded.get(key) ?? [];
    const isFurther =
      result === 'done' &&
      nodes.length > 0 &&
      ![node, ...nodes].includes('') &&
      !nodes.includes(node);
    const isKnown = isFurther || (isRetried && nodes.includes(node));
    this.#recorded.set(key, isKnown ? [...new Set([...nodes, node])] : [node]);
    if (isKnown) return;
    const at = result === 'done' ? site : syncerOf(deed);
    const reason = because('managed', {
      method,
      about: about || 'none',
      at,
      result,
      why: shown(why) || 'none',
    });
    const timeMs = this.#clock.nowMs();
    this.#audit.append({
      timeMs,
      action: 'managed',
      cluster: site,
      service: '',
      instance: '',
      reason,
      by,
    });
  }
}

function isChange({ method, request }: Forwarded): boolean {
  const isPlan = isRecord(request) && (request.dryRun === true || request.action === 'plan');
  return changesSomething(requests[method]) && !isPlan;
}

function deedOf({ request, ...sent }: Forwarded): Deed {
  const manifest = textIn(isRecord(request) && request.signed, 'manifest');
  const names = [
    ...[...namingFields, 'version'].map((field) => textIn(request, field)),
    ...listIn(request, 'changes').map((change) => textIn(change, 'key')),
    /"version":\s*"([^"]+)"/.exec(manifest)?.[1] ?? '',
  ];
  const method = sent.method === 'startUpgrade' && manifest === '' ? 'goBack' : sent.method;
  return { ...sent, method, about: shown(names.filter((name) => name !== '').join(', ')) };
}

function syncerOf({ site, node }: Pick<Deed, 'site' | 'node'>): string {
  return node === '' ? site : `${site}/${node}`;
}

function shown(text: string): string {
  return withoutControls(text).slice(0, maxAboutLength);
}

function textIn(message: unknown, field: string): string {
  return isRecord(message) && typeof message[field] === 'string' ? message[field] : '';
}

function listIn(message: unknown, field: string): readonly unknown[] {
  return isRecord(message) && Array.isArray(message[field]) ? message[field] : [];
}
