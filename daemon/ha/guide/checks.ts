// Decides whether a single syncer may become a replica now: whether the two other machines could take over at once.

import type { NewMachine, SwitchCheck } from '../../../proto/gen/syncer/control/v1/replicas.ts';
import type { Readiness } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import {
  checkNames,
  type CheckName,
  type CheckReason,
} from '../../../proto/status/replica-checks.ts';
import { areCompatible } from '../etcd-member/version.ts';

/** How many machines join the first one. */
export const newMachines = 2;

export interface MachineFacts extends NewMachine {
  /** Empty if it runs no etcd of its own. */
  readonly etcdVersion: string;
  /** The address of its etcd member, if this machine cannot connect to it. */
  readonly closedEtcdPort?: string | undefined;
  /** Why it did not answer, if the TLS handshake with it has failed. */
  readonly handshakeFailure?: string | undefined;
  /** Its answer. `undefined`: it did not answer. */
  readonly readiness: Readiness | undefined;
}

export interface SwitchFacts {
  readonly node: string;
  readonly version: string;
  /** The etcd member that this machine would run. `undefined` if the site uses an existing etcd. */
  readonly etcd:
    | {
        readonly port: number;
        readonly version?: string | undefined;
        /** Why there is no usable program. */
        readonly programError?: string | undefined;
        /** Why the port cannot be opened. */
        readonly portError?: string | undefined;
      }
    | undefined;
  /** What keeps this syncer from restarting with `mode: cluster` and nothing else changed. */
  readonly settings: { readonly reason: CheckReason; readonly detail: string } | undefined;
  /** The sites that this syncer imports from now. */
  readonly sites: readonly string[];
  readonly machines: readonly MachineFacts[];
}

type Finding = Omit<SwitchCheck, 'name'>;
type Answered = MachineFacts & { readonly readiness: Readiness };

const finding =
  (state: 'ok' | 'failed' | 'waiting') =>
  (reason: CheckReason, node = '', detail = ''): Finding => ({ state, reason, node, detail });
const [remark, failed, waiting] = [finding('ok'), finding('failed'), finding('waiting')];

/** Returns each check with its worst finding. No check about the machines passes before both have answered. */
export function switchChecks(facts: SwitchFacts): SwitchCheck[] {
  const answered = facts.machines.filter(
    (one): one is Answered => typeof one.readiness === 'object',
  );
  return checkNames.map((name) => {
    const isKnown = answered.length === newMachines || name === 'settings';
    const found = [...findings[name](facts, answered), ...(isKnown ? [] : [waiting('unknown')])];
    const worst = ['failed', 'waiting', 'ok'].flatMap((state) =>
      found.filter((one) => one.state === state),
    );
    return { name, ...(worst[0] ?? { state: 'ok', reason: '', node: '', detail: '' }) };
  });
}

const findings: Record<
  CheckName,
  (facts: SwitchFacts, answered: readonly Answered[]) => readonly Finding[]
> = {
  machines: ({ machines }) => [
    ...machines.filter(({ state }) => state === 'away').map(({ node }) => failed('away', node)),
    ...machines
      .filter(({ state }) => state === 'joining')
      .map(({ node }) => waiting('joining', node)),
    ...(machines.length > newMachines ? [failed('too-many')] : []),
    ...(machines.length < newMachines ? [waiting('missing')] : []),
  ],

  versions: ({ version, etcd, machines }) =>
    machines.flatMap((one) => {
      const own = etcd?.version;
      if (own !== undefined && one.etcdVersion !== '' && !areCompatible(own, one.etcdVersion)) {
        return [failed('etcd-version', one.node, `${one.etcdVersion} / ${own}`)];
      }
      const differs = one.version !== '' && one.version !== version;
      return differs ? [remark('other-version', one.node, one.version)] : [];
    }),

  etcd: ({ node, etcd }, answered) => [
    ...(etcd?.programError === undefined ? [] : [failed('no-etcd', node, etcd.programError)]),
    ...answered.flatMap(({ node: name, etcdVersion, readiness }) => {
      if ((etcdVersion === '') !== (etcd === undefined)) return [failed('other-etcd', name)];
      if (readiness.etcd === 'away') return [failed('etcd-away', name, readiness.etcdDetail)];
      return readiness.etcd === 'answering' ? [] : [waiting('etcd-forming', name)];
    }),
  ],

  ports: ({ node, etcd, machines }, answered) => [
    ...(etcd?.portError === undefined ? [] : [failed('port-taken', node, etcd.portError)]),
    ...machines
      .filter(({ state, readiness }) => state === 'arrived' && readiness === undefined)
      .map((one) =>
        one.handshakeFailure === undefined
          ? failed('port-there', one.node, one.address)
          : failed('handshake', one.node, one.handshakeFailure),
      ),
    ...answered.flatMap(({ node: name, closedEtcdPort, readiness }) => {
      if (etcd === undefined) return [];
      if (!readiness.reachesEtcdPort) return [failed('port-here', name, String(etcd.port))];
      if (readiness.etcd === 'forming') return [waiting('etcd-forming', name)];
      return closedEtcdPort === undefined ? [] : [failed('port-there', name, closedEtcdPort)];
    }),
  ],

  registry: (_facts, answered) =>
    answered.flatMap(({ node, readiness: { registryError, hasReadRegistry, follows } }) => {
      if (registryError !== '') return [failed('registry', node, registryError)];
      return hasReadRegistry && follows ? [] : [waiting('reading', node)];
    }),

  sites: ({ sites }, answered) =>
    answered.flatMap(({ node, readiness }) => {
      const missing = sites.filter((site) => !readiness.sites.includes(site));
      const shown = missing.slice(0, 5).join(', ') + (missing.length > 5 ? ' …' : '');
      return missing.length === 0 ? [] : [waiting('sites', node, shown)];
    }),

  settings: ({ node, settings }) =>
    settings === undefined ? [] : [failed(settings.reason, node, settings.detail)],
};
