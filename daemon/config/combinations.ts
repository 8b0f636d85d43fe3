// Finds values that are wrong only in combination, such as incomplete pairs, or two listeners on one port.

import { hasPort, readPortRange } from '../model/dial-policy.ts';
import { isLoopback, isWildcard } from '../support/address.ts';
import type { RawValue } from './layers.ts';
import { showValue, sourceName } from './problems.ts';
import type { ConfigProblem } from './problems.ts';
import { parseHostPort } from './values.ts';
import { noRegistry } from '../../proto/status/workstation.ts';

/** Keys that are useless without another one. */
const needs: readonly (readonly [key: string, other: string])[] = [
  ['tls.cert', 'tls.key'],
  ['tls.key', 'tls.cert'],
  ['tls.ca', 'tls.cert'],
  ['registry.tls.cert', 'registry.tls.key'],
  ['registry.tls.key', 'registry.tls.cert'],
  ['registry.credentials.account', 'registry.credentials.password'],
  ['registry.credentials.password', 'registry.credentials.account'],
  ['cluster.etcdTls.cert', 'cluster.etcdTls.key'],
  ['cluster.etcdTls.key', 'cluster.etcdTls.cert'],
  ['cluster.etcdTls.ca', 'cluster.etcd'],
  ['cluster.etcdTls.cert', 'cluster.etcd'],
  ['cluster.etcdCredentials.user', 'cluster.etcdCredentials.password'],
  ['cluster.etcdCredentials.password', 'cluster.etcdCredentials.user'],
  ['cluster.etcdCredentials.user', 'cluster.etcd'],
  ['move.from', 'move.to'],
  ['move.to', 'move.from'],
  ['ui.tls.cert', 'ui.tls.key'],
  ['ui.tls.key', 'ui.tls.cert'],
  ['ui.url', 'ui.bind'],
  ['ui.signIn.issuer', 'ui.bind'],
  ['ui.signIn.issuer', 'ui.signIn.clientId'],
  ['ui.signIn.clientId', 'ui.signIn.issuer'],
];

/** Listeners and their defaults; each pair must differ in its port or in its address. */
const listeners: readonly (readonly [key: string, preset: string | undefined])[] = [
  ['gossip.bind', '0.0.0.0:30190'],
  ['rpc.bind', '0.0.0.0:30191'],
  ['metrics.bind', undefined],
  ['ui.bind', undefined],
];

/** The default port of a supervised etcd member (`cluster.port`). */
const memberPort = 30_192;

/** Returns the problems of individually valid values. */
export function combinationProblems(
  values: ReadonlyMap<string, RawValue>,
): readonly ConfigProblem[] {
  const problems: ConfigProblem[] = [];
  const incomplete = (key: string, raw: RawValue, other: string, why = 'pair'): void => {
    const parameters = { key, source: sourceName(raw.source), needs: other, why };
    problems.push({ code: 'config.incomplete', parameters });
  };
  for (const [key, other] of needs) {
    const raw = values.get(key);
    if (raw !== undefined && !values.has(other)) incomplete(key, raw, other);
  }
  const ui = values.get('ui.bind');
  const hasCertificate = values.has('ui.tls.cert') || values.has('tls.cert');
  if (ui !== undefined && !isLocal(ui.value) && !hasCertificate) {
    // A session's cookie must not cross a network in the clear.
    incomplete('ui.bind', ui, 'ui.tls.cert', 'page');
  }
  const issuer = values.get('ui.signIn.issuer');
  const isAnybodyLetIn = ['administrators', 'operators', 'viewers'].some((role) =>
    values.has(`ui.signIn.${role}`),
  );
  if (issuer !== undefined && !isAnybodyLetIn) {
    incomplete('ui.signIn.issuer', issuer, 'ui.signIn.viewers');
  }
  listeners.forEach(([key, preset], index) => {
    const text = values.get(key)?.value ?? preset;
    for (const [otherKey, otherPreset] of listeners.slice(0, index)) {
      const other = values.get(otherKey)?.value ?? otherPreset;
      if (!collide(text, other)) continue;
      const source = values.get(key)?.source ?? values.get(otherKey)?.source ?? { kind: 'default' };
      problems.push({
        code: 'config.wrong-value',
        parameters: { key, value: showValue(text), source: sourceName(source), nearest: 'none' },
        expects: { key: 'config.expects.other-port', parameters: { other: otherKey } },
      });
    }
  });
  const to = values.get('move.to');
  if (to !== undefined && to.value === values.get('move.from')?.value) {
    problems.push({
      code: 'config.wrong-value',
      parameters: {
        key: 'move.to',
        value: showValue(to.value),
        source: sourceName(to.source),
        nearest: 'none',
      },
      expects: { key: 'config.expects.other-site', parameters: { other: 'move.from' } },
    });
  }
  problems.push(
    ...clusterProblems(values),
    ...callPortProblems(values),
    ...workstationProblems(values),
  );
  return problems;
}

/** Replicas and moves need a registry. */
function workstationProblems(values: ReadonlyMap<string, RawValue>): readonly ConfigProblem[] {
  const kind = values.get('registry.kind');
  const isCluster = values.get('mode')?.value === 'cluster';
  if (kind?.value !== noRegistry || !(isCluster || values.has('move.to'))) return [];
  const [value, source] = [showValue(kind.value), sourceName(kind.source)];
  return [
    {
      code: 'config.wrong-value',
      parameters: { key: 'registry.kind', value, source, nearest: 'none' },
      expects: {
        key: 'config.expects.a-registry',
        parameters: { why: isCluster ? 'cluster' : 'move' },
      },
    },
  ];
}

/** The default range is not checked, because a site without calls may have its listeners there. */
function callPortProblems(values: ReadonlyMap<string, RawValue>): readonly ConfigProblem[] {
  const raw = values.get('calls.ports');
  const range = readPortRange(String(raw?.value));
  if (raw === undefined || range === undefined) return [];
  const ports = listeners.map(([key, preset]) => {
    const address: unknown = values.get(key)?.value ?? preset;
    return [key, parseHostPort(String(address))?.port ?? 0] as const;
  });
  if (values.get('mode')?.value === 'cluster')
    ports.push(['cluster.port', Number(values.get('cluster.port')?.value ?? memberPort)]);
  const [value, source] = [showValue(raw.value), sourceName(raw.source)];
  return ports
    .filter(([, port]) => hasPort(range, port))
    .map(([other, port]) => ({
      code: 'config.wrong-value',
      parameters: { key: 'calls.ports', value, source, nearest: 'none' },
      expects: { key: 'config.expects.other-range', parameters: { other, port: String(port) } },
    }));
}

/** Problems of cluster mode: the port of the etcd member, and addresses with both schemes. */
function clusterProblems(values: ReadonlyMap<string, RawValue>): readonly ConfigProblem[] {
  if (values.get('mode')?.value !== 'cluster') return [];
  const etcd = values.get('cluster.etcd');
  const addresses = Array.isArray(etcd?.value) ? etcd.value.map(String) : [];
  const secure = addresses.filter((address) => address.startsWith('https:')).length;
  if (etcd !== undefined && secure > 0 && secure < addresses.length) {
    return [
      {
        code: 'config.wrong-value',
        parameters: {
          key: 'cluster.etcd',
          value: showValue(etcd.value),
          nearest: 'none',
          source: sourceName(etcd.source),
        },
        expects: { key: 'config.expects.one-scheme', parameters: {} },
      },
    ];
  }
  if (addresses.length > 0) return [];
  const port = values.get('cluster.port');
  const own = Number(port?.value ?? memberPort);
  return listeners.flatMap(([key, preset]): readonly ConfigProblem[] => {
    const other = values.get(key)?.value ?? preset;
    if (typeof other !== 'string' || parseHostPort(other)?.port !== own) return [];
    const source = port?.source ?? values.get(key)?.source ?? { kind: 'default' };
    return [
      {
        code: 'config.wrong-value',
        parameters: {
          key: 'cluster.port',
          value: showValue(own),
          nearest: 'none',
          source: sourceName(source),
        },
        expects: { key: 'config.expects.other-port', parameters: { other: key } },
      },
    ];
  });
}

/** Whether only this machine can reach an address. Invalid ones are reported elsewhere. */
function isLocal(value: unknown): boolean {
  const host = parseHostPort(String(value))?.host;
  return host === undefined || isLoopback(host);
}

function collide(left: unknown, right: unknown): boolean {
  const one = parseHostPort(String(left));
  const two = parseHostPort(String(right));
  if (one === undefined || two === undefined || one.port === 0 || one.port !== two.port) {
    return false;
  }
  return one.host === two.host || isWildcard(one.host) || isWildcard(two.host);
}
