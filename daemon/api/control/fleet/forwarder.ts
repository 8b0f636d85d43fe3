// Passes a request of the control API on to a managed site, and says exactly why if that fails.

import type { MethodDefinition } from '@grpc/grpc-js';
import type { ControlMethod } from '../../../../proto/control/requests.ts';
import { defaultTimeoutMs, type Transport } from '../../../../proto/control/transport.ts';
import { errorMessage } from '../../../../proto/error-message.ts';
import { SyncerError } from '../../../../proto/errors.ts';
import {
  ControlServiceService,
  type ForwardRequest,
  type Person,
} from '../../../../proto/gen/syncer/control/v1/control.ts';
import type { InviteReplicasResponse } from '../../../../proto/gen/syncer/control/v1/replicas.ts';
import { compareVersions } from '../../../../proto/versions.ts';
import type { MemberChannels, SyncerEndpoint } from '../../../mesh/member-channels.ts';
import type { Clock } from '../../../support/clock.ts';
import { isHandshakeFailure } from '../../../support/handshake.ts';
import { Connections } from './connections.ts';
import type { ManagedSites } from './managed-sites.ts';
import type { RemoteActivity } from './remote-activity.ts';
import { decodeUntrusted, withoutControls } from './untrusted.ts';

const longestTimeoutMs = 3_600_000;

export interface ForwarderOptions {
  /** Of the manager. */
  readonly site: string;
  readonly version: string;
  readonly channels: Pick<MemberChannels, 'roster' | 'syncers' | 'presentName' | 'connect'>;
  readonly sites: Pick<ManagedSites, 'reporters' | 'forget' | 'noteRequest' | 'noteInvitations'>;
  readonly activity: Pick<RemoteActivity, 'answered' | 'failed'>;
  readonly clock: Clock;
}

export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #connections: Connections;

  constructor(options: ForwarderOptions) {
    this.#options = options;
    this.#connections = new Connections(options.channels, options.clock);
  }

  /** Yields the encoded answers. A request is sent once, and never queued. */
  async *send(
    method: ControlMethod,
    order: Omit<ForwardRequest, 'path'>,
    person: Person,
    signal: AbortSignal,
  ): AsyncIterable<Buffer> {
    const { activity, sites, channels } = this.#options;
    const rpc = ControlServiceService[method] as MethodDefinition<unknown, unknown>;
    const request = rpc.requestDeserialize(Buffer.from(order.request));
    const sent = { method, site: order.site, node: order.node, person, request };
    try {
      for await (const answer of this.#answers(rpc, order, person, signal)) {
        activity.answered(sent, answer);
        if (method === 'inviteReplicas')
          sites.noteInvitations(
            channels.presentName(order.site),
            (answer as InviteReplicasResponse).ids,
          );
        yield rpc.responseSerialize(answer);
      }
    } catch (error) {
      activity.failed(sent, error);
      throw error;
    }
  }

  close(): void {
    this.#connections.close();
  }

  async *#answers(
    rpc: MethodDefinition<unknown, unknown>,
    { site, node, request, timeoutMs }: Omit<ForwardRequest, 'path'>,
    person: Person,
    signal: AbortSignal,
  ): AsyncIterable<unknown> {
    const { to, connection } = await this.#connect(this.#options.channels.presentName(site), node);
    const waitMs = timeoutMs > 0 ? Math.min(timeoutMs, longestTimeoutMs) : defaultTimeoutMs;
    const late = new AbortController();
    const timer = rpc.responseStream
      ? undefined
      : this.#options.clock.after(waitMs, () => late.abort());
    try {
      const open = AbortSignal.any([signal, late.signal]);
      for await (const answer of connection.stream(
        rpc.path,
        Buffer.from(request),
        { person },
        open,
      )) {
        this.#options.sites.noteRequest(to.site);
        yield decodeUntrusted(rpc.responseDeserialize, answer);
        if (!rpc.responseStream) return;
      }
    } catch (error) {
      throw this.#explain(error, to, node);
    } finally {
      timer?.cancel();
      connection.close();
    }
    if (rpc.responseStream) return;
    const code = late.signal.aborted ? 'manage.timeout' : 'manage.interrupted';
    throw new SyncerError(code, { site, seconds: waitMs / 1_000 });
  }

  async #connect(
    site: string,
    node: string,
  ): Promise<{ to: SyncerEndpoint; connection: Transport }> {
    const reasons: string[] = [];
    for (const to of this.#candidates(site, node)) {
      try {
        return { to, connection: await this.#connections.acquire(to) };
      } catch (error) {
        reasons.push(withoutControls(errorMessage(error)));
      }
    }
    const detail = reasons.find(isHandshakeFailure) ?? reasons[0] ?? `'${site}' is not connected`;
    if (node === '') this.#options.sites.noteRequest(site, detail);
    throw this.#unreached(site, node, detail);
  }

  /** Only a site that neither reports nor accepts the connection is said to be away. */
  #unreached(site: string, node: string, detail: string): SyncerError {
    const reports = this.#options.sites
      .reporters(site)
      .some((one) => [one.node, ''].includes(node));
    const cause = isHandshakeFailure(detail) ? 'handshake' : reports ? 'other' : 'away';
    const name = node === '' ? site : `${site}/${node}`;
    return new SyncerError('manage.away', { site: name, cause, reports: String(reports), detail });
  }

  /** Returns the running syncers that may answer, the leader first. */
  #candidates(site: string, node: string): readonly SyncerEndpoint[] {
    const { channels, sites } = this.#options;
    if (site === this.#options.site) throw new SyncerError('manage.own-site', { site });
    if (!channels.roster.has(site)) throw new SyncerError('manage.unknown-site', { site });
    const known = channels.syncers().filter((one) => one.site === site);
    const chosen = known.filter((one) => node === '' || one.node === node);
    if (chosen.length === 0 && known.length > 0) {
      const nodes = known.map((one) => one.node).join(', ');
      throw new SyncerError('manage.unknown-node', { site, node, nodes });
    }
    const reporting = sites
      .reporters(site)
      .flatMap((reporter) => chosen.filter((one) => one.node === reporter.node));
    return [...new Set([...reporting, ...chosen.filter(({ isAlive }) => isAlive)])];
  }

  /** No error of a site may pass for one of the manager's daemon, which would make a client disconnect or sign out. */
  #explain(error: unknown, { site, version = '0' }: SyncerEndpoint, node: string): SyncerError {
    const { site: name, version: ownVersion, sites } = this.#options;
    const invalid = (): SyncerError =>
      new SyncerError('manage.bad-answer', { site, detail: withoutControls(errorMessage(error)) });
    if (!(error instanceof SyncerError)) return invalid();
    const parameters = Object.fromEntries(
      Object.entries(error.parameters).map(([key, value]) => [
        key,
        typeof value === 'number' ? value : withoutControls(String(value)),
      ]),
    );
    const { code } = error;
    if (code === 'manage.refused') {
      if (sites.reporters(site).length === 0) sites.forget(site);
      return new SyncerError(code, { site, name });
    }
    if (code === 'access.role') {
      const { role = '', needed = '' } = parameters;
      return new SyncerError('manage.role', { site, name, role, needed });
    }
    // A syncer that is still starting gives both answers. An older one may lack the request.
    if (code === 'control.unsupported' || code === 'access.token') {
      return compareVersions(version, ownVersion) < 0
        ? new SyncerError('manage.too-old', { site, ownVersion })
        : this.#unreached(site, node, 'its syncer is starting');
    }
    // gRPC reports a reset stream as an internal error.
    const isReset = code === 'internal.bug' && String(parameters.detail).includes('RST_STREAM');
    if (code === 'control.not-running' || code === 'request.cancelled' || isReset) {
      return new SyncerError('manage.interrupted', { site });
    }
    const isOfDaemon = /^(?:access|control)\./.test(code) && code !== 'control.no-pool';
    if (isOfDaemon) return invalid();
    // Each of three syncers has its own keys, disk and installation.
    const isOfMachine = node !== '' && code.startsWith('upgrade.');
    return new SyncerError(code, { ...parameters, ...(isOfMachine && { atMachine: node }) });
  }
}
