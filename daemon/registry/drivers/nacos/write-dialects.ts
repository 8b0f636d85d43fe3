// Writes, renews and removes copies. Each address has one responsible server. Only that one keeps
// its lease and informs the others, so every call has to reach it.

import { AnswerError, objectOf } from '../../http/json.ts';
import type { ApiRequest } from './read-dialects.ts';
import type { Call } from './client.ts';
import { decodeData, type Address, type NacosInstance, type ServiceLocation } from './wire.ts';

export type Target = ServiceLocation & Address & Pick<NacosInstance, 'cluster'>;

/** The registration at an address in a service. */
export interface Occupant {
  /**
   * Its heartbeat interval, which identifies a copy (`ownerMark`). `undefined` if the server does not
   * return it.
   */
  readonly intervalMs: number | undefined;
  /** The server is like 1.x: the address can have one registration for each cluster and type. */
  readonly isPerCluster?: boolean;
}

export interface WriteDialect {
  /** Whether the server forwards each call to the responsible one. */
  readonly forwarded: boolean;
  /** Registers an instance, and replaces any other at its address. */
  register(instance: NacosInstance, namespace: string): ApiRequest<void>;
  /** Registers an instance if its address is free. `undefined` if the server has no such call. */
  claim(instance: NacosInstance, namespace: string): ApiRequest<Occupant | undefined> | undefined;
  /** Renews the registration at the address. The answer is `undefined` if there is none. */
  renew(target: Target, namespace: string): ApiRequest<Occupant | undefined>;
  /** For servers that may find a registration only in its own cluster. */
  readonly renewInCluster?: (target: Target, namespace: string) => ApiRequest<Occupant | undefined>;
  /**
   * Asks whether an operator has saved an overlay for this copy. Any occupant of its address is then listed with the
   * copy's metadata. `undefined` if the server has no such call.
   */
  hasOverlay(copy: NacosInstance, namespace: string): ApiRequest<boolean> | undefined;
  /** Removes the registration at the address, whoever wrote it over HTTP. */
  deregister(target: NacosInstance, namespace: string): ApiRequest<void>;
}

const beatOk = 10_200;
const beatUnknown = 20_404;
/**
 * An overlay belongs to an address in one cluster, and a heartbeat may name any cluster.
 * This one has no instances, so the answer shows the registration itself.
 */
const unedited = 'syncer';

/**
 * For 2.2 to 3.1. These calls are enabled by default, because applications with an SDK 1.x
 * use them too.
 */
export const writesV1: WriteDialect = {
  forwarded: true,
  register: (instance, namespace) => ({
    call: write('POST', '/v1/ns/instance', encodeRegistration(instance, namespace)),
    decode: expectOk,
  }),
  claim: (instance, namespace) => {
    const { group, name, ip, port, cluster, weight, metadata } = instance;
    const beat = { serviceName: `${group}@@${name}`, ip, port, cluster, weight, metadata };
    return beatOf(instance, namespace, { beat: JSON.stringify(beat) });
  },
  renew: (target, namespace) => beatOf(target, namespace, { clusterName: unedited }),
  hasOverlay: (copy, namespace) => ({
    call: beatCall(copy, namespace, { clusterName: copy.cluster }),
    // The answer contains the edited interval even if nothing is registered over HTTP.
    decode: (body) => Number(objectOf(body, 'answer').clientBeatInterval) === copy.intervalMs,
  }),
  deregister: (target, namespace) => ({
    call: write('DELETE', '/v1/ns/instance', typedForm(target, namespace)),
    decode: expectOk,
  }),
};

export function beatOf(
  target: Target,
  namespace: string,
  more: Readonly<Record<string, string>>,
): ApiRequest<Occupant | undefined> {
  return {
    call: beatCall(target, namespace, more),
    decode(body) {
      const { code, clientBeatInterval } = objectOf(body, 'answer');
      if (code === beatUnknown) return undefined;
      if (code !== beatOk) throw new AnswerError(`code ${String(code)} to a renewal`);
      return { intervalMs: Number(clientBeatInterval) };
    },
  };
}

function beatCall(target: Target, namespace: string, more: Readonly<Record<string, string>>): Call {
  return write('PUT', '/v1/ns/instance/beat', { ...targetForm(target, namespace), ...more });
}

const instanceUnknown = 21_003;

/** For 3.2 and later, which have no `/v1`. Up to 3.2.1, they do not forward writes. */
export const writesV3: WriteDialect = {
  forwarded: false,
  register: (instance, namespace) => ({
    call: write('POST', '/v3/client/ns/instance', encodeRegistration(instance, namespace)),
    decode: expectSuccess,
  }),
  claim: () => undefined,
  hasOverlay: () => undefined,
  renew: (target, namespace) => ({
    call: write('POST', '/v3/client/ns/instance', {
      ...targetForm(target, namespace),
      heartBeat: 'true',
    }),
    decode(body) {
      if (objectOf(body, 'answer').code === instanceUnknown) return undefined;
      expectSuccess(body);
      return { intervalMs: undefined };
    },
  }),
  deregister: (target, namespace) => ({
    call: write('DELETE', '/v3/client/ns/instance', typedForm(target, namespace)),
    decode: expectSuccess,
  }),
};

function write(method: Call['method'], path: string, form: Readonly<Record<string, string>>): Call {
  return { method, path, form: new URLSearchParams(form), use: 'write' };
}

function expectSuccess(body: unknown): void {
  decodeData(body);
}

function expectOk(body: unknown): void {
  if (body === 'ok') return;
  throw new AnswerError(
    `${(JSON.stringify(body) as string | undefined) ?? 'nothing'} instead of ok`,
  );
}

export function encodeRegistration(
  instance: NacosInstance,
  namespace: string,
): Readonly<Record<string, string>> {
  return {
    ...typedForm(instance, namespace),
    clusterName: instance.cluster,
    weight: String(instance.weight),
    enabled: String(instance.enabled),
    healthy: 'true',
    metadata: JSON.stringify(instance.metadata),
  };
}

function typedForm(instance: NacosInstance, namespace: string): Readonly<Record<string, string>> {
  return { ...targetForm(instance, namespace), ephemeral: String(instance.ephemeral) };
}

/** Returns the fields that identify an ephemeral instance. `/v1` also reads the group from the name. */
function targetForm(
  { group, name, ip, port }: Target,
  namespace: string,
): Readonly<Record<string, string>> {
  return {
    namespaceId: namespace,
    groupName: group,
    serviceName: name,
    ip,
    port: String(port),
    ephemeral: 'true',
  };
}
