// Answers the `daemon` group of the contract (proto/ipc/contract.ts) through the control API. Both the desktop
// program and the daemon's web server use it.

import { parametersOf } from '../health.ts';
import type { DaemonHandlers, ProbeResult } from '../ipc/contract.ts';
import { SyncerError, type ErrorCode } from '../errors.ts';
import type { HeldSelection, Person } from '../gen/syncer/control/v1/control.ts';
import { collectBundle } from '../support-bundle/collect.ts';
import { controlApi } from './api-version.ts';
import type { ControlClient } from './client.ts';

/** Keeps a connection to the daemon, and replaces it when it breaks. */
export interface ControlLink {
  /** Connects on first use and after a failure. Rejects with `SyncerError`. */
  client(): Promise<ControlClient>;
  /** Closes the connection; the next use connects again. */
  drop(): void;
}

/** Makes a link of a function that connects. */
export function controlLink(connect: () => Promise<ControlClient>): ControlLink {
  let current: Promise<ControlClient> | undefined;
  const drop = (): void => {
    const dropped = current;
    current = undefined;
    dropped?.then(
      (client) => client.close(),
      // The caller that was waiting for it has already seen the failure.
      () => undefined,
    );
  };
  return {
    drop,
    async client() {
      const attempt = (current ??= connect());
      try {
        return await attempt;
      } catch (error) {
        if (current === attempt) current = undefined;
        throw error;
      }
    },
  };
}

/** Failures after which the connection may be broken. */
const broken: ReadonlySet<ErrorCode> = new Set(['control.not-running', 'control.no-answer']);
/** A change of the configuration takes longer, because it checks files and may connect to servers. */
const configTimeoutMs = 30_000;
/** A query waits for clusters that are slow to answer. */
const queryTimeoutMs = 30_000;

/** Each address of an invitation is tried for some seconds. */
const joinTimeoutMs = 60_000;

/**
 * Returns handlers that use the daemon behind `link`. `version` is the caller's own. The requests are made on behalf of
 * `person`, or of the user of this process.
 */
export function contractHandlers(
  link: ControlLink,
  version: string,
  person?: Person,
): DaemonHandlers {
  const connected = async (): Promise<ControlClient> => {
    const client = await link.client();
    return person === undefined ? client : client.as({ person });
  };
  const call: ControlClient['call'] = async (name, request, timeoutMs) =>
    dropping(link, async () => (await connected()).call(name, request, timeoutMs));
  const stream: ControlClient['stream'] = async function* (name, request, signal) {
    const client = await connected();
    try {
      yield* client.stream(name, request, signal);
    } catch (error) {
      dropIfBroken(link, error);
      throw error;
    }
  };
  const probe = async (kind: string, address: string): Promise<ProbeResult> => {
    const { detail, ...found } = await call('probeAddress', { kind, address }, configTimeoutMs);
    const values = parametersOf(detail, String, 0);
    return { ...found, detail: values as ProbeResult['detail'] };
  };
  return {
    version: () =>
      call('getVersion', {
        clientVersion: version,
        apiMin: controlApi.min,
        apiMax: controlApi.max,
      }),
    watchState: (request, signal) => stream('watchState', request, signal),
    topology: () => call('getTopology', {}),
    services: (request) => call('listServices', request),
    instances: (request) => call('listInstances', request),
    instance: (request) => call('getInstance', request),
    explain: (request) => call('explain', request),
    why: (request) => call('why', request),
    suggest: (request) => call('suggest', request),
    plan: (request) => call('plan', request),
    differences: (request) => call('listDifferences', request),
    held: (request) => call('listHeld', request),
    approve: ({ selection }) => call('approve', selectionMessage(selection)),
    keep: ({ selection, untilMs }) =>
      call('keep', { selection: selectionMessage(selection), untilMs }),
    pause: (request) => call('pause', request),
    stopWaiting: (request) => call('stopWaiting', request),
    resume: (request) => call('resume', request),
    query: (request) => call('query', { ...request, timeoutMs: 0, limit: 0 }, queryTimeoutMs),
    // Takes long if copies have to be written again with leases that outlast the absence.
    leave: ({ forMs }) =>
      call('leave', { forMs }, forMs === undefined ? queryTimeoutMs : 1_800_000),
    forceLeave: (request) => call('forceLeave', request),
    invite: () => call('invite', { forMs: undefined, addresses: [] }),
    joinPool: (request) => call('joinPool', request, joinTimeoutMs),
    expel: (request) => call('expel', request, joinTimeoutMs),
    secure: (request) => call('secure', request, queryTimeoutMs),
    keys: (request) => call('keys', request, queryTimeoutMs),
    activity: (request) => call('listActivity', request),
    incidents: (request) => call('listIncidents', request),
    logs: (request, signal) => stream('streamLogs', { ...request, follow: true }, signal),
    diagnostics: (request, signal) => stream('runDiagnostics', request, signal),
    async *bundle() {
      yield* await collectBundle(version, connected);
    },
    config: () => call('getConfig', {}),
    validateConfig: (request) => call('validateConfig', request, configTimeoutMs),
    applyConfig: (request) => call('applyConfig', request, configTimeoutMs),
    rollBackConfig: (request) => call('rollBackConfig', request, configTimeoutMs),
    whoAmI: () => call('whoAmI', {}),
    tokens: () => call('listTokens', {}),
    createToken: (request) => call('createToken', request),
    withdrawToken: (request) => call('withdrawToken', request),
    async restart() {
      await call('restart', {}, configTimeoutMs);
      return null;
    },
    probeRegistry: ({ address }) => probe('registry', address),
    probeJoin: ({ address }) => probe('join', address),
    probeListen: ({ address }) => probe('listen', address),
  };
}

async function dropping<T>(link: ControlLink, ask: () => Promise<T>): Promise<T> {
  try {
    return await ask();
  } catch (error) {
    dropIfBroken(link, error);
    throw error;
  }
}

function dropIfBroken(link: ControlLink, error: unknown): void {
  if (error instanceof SyncerError && broken.has(error.code)) link.drop();
}

type Selection = Parameters<DaemonHandlers['approve']>[0]['selection'];

function selectionMessage(selection: Selection): HeldSelection {
  if ('ids' in selection) return { which: { $case: 'ids', ids: { ids: selection.ids } } };
  if ('cluster' in selection) return { which: { $case: 'cluster', cluster: selection.cluster } };
  return { which: { $case: 'all', all: true } };
}
