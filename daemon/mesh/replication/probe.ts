// Tries the RPC port of another syncer with a lookup, which all versions answer and which changes nothing.

import { Client, Metadata, status, type ChannelCredentials } from '@grpc/grpc-js';
import { connect } from 'node:net';
import { readAddress } from '../../support/address.ts';
import { forwardLocally } from '../transport/local-forward.ts';
import type { Clock } from '../../support/clock.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { clientOptions } from '../transport/grpc-client.ts';
import { replicationService } from './grpc-service.ts';

/** The name that a probe looks up. No service has it. */
export const probedService = 'syncer-doctor';
const siteHeader = 'syncer-cluster-bin';
const timeHeader = 'syncer-time-ms';

export type RpcAnswer =
  /** The offset is their clock minus ours. */
  | { readonly kind: 'answered'; readonly cluster?: string; readonly clock?: ClockOffset }
  | { readonly kind: 'silent' }
  /** The TLS handshake failed, or the other end does not serve replication to us. */
  | { readonly kind: 'refused'; readonly detail: string };

export interface ClockOffset {
  readonly offsetMs: number;
  readonly errorMs: number;
}

/** The headers with which a syncer answers a lookup. */
export function probeHeaders(site: string, nowMs: number): Metadata {
  const headers = new Metadata();
  headers.set(siteHeader, Buffer.from(site));
  headers.set(timeHeader, String(Math.round(nowMs)));
  return headers;
}

/** The port must be known to accept connections. */
export async function probeRpc(
  address: string,
  credentials: ChannelCredentials,
  clock: Clock,
  timeoutMs: number,
): Promise<RpcAnswer> {
  const { host, port } = readAddress(address);
  // gRPC never closes an attempt that hangs, which would keep `syncer doctor` from ending.
  const forward = await forwardLocally(connect({ host, port: Number(port), noDelay: true }));
  const client = new Client(forward.address, credentials, {
    ...clientOptions,
    'grpc.default_authority': address,
  });
  const { path, requestSerialize, responseDeserialize } = replicationService.lookup;
  const request = { service: probedService, instance: '', pageToken: '', pageSize: 1 };
  const options = { deadline: Date.now() + timeoutMs };
  const sentMs = clock.nowMs();
  let answered: RpcAnswer = { kind: 'answered' };
  return new Promise((resolve) => {
    client
      .makeUnaryRequest(path, requestSerialize, responseDeserialize, request, options, (error) => {
        client.close();
        forward.close();
        if (error === null) resolve(answered);
        else if (error.code === status.DEADLINE_EXCEEDED) resolve({ kind: 'silent' });
        else resolve({ kind: 'refused', detail: detailOf(error) });
      })
      .on('metadata', (headers) => {
        const [site] = headers.get(siteHeader);
        const timeMs = Number(headers.get(timeHeader)[0]);
        if (site === undefined || !Number.isFinite(timeMs)) return;
        const errorMs = (clock.nowMs() - sentMs) / 2;
        const offset = { offsetMs: timeMs - sentMs - errorMs, errorMs };
        answered = { kind: 'answered', cluster: site.toString(), clock: offset };
      });
  });
}

function detailOf({ code, details }: { code: status; details: string }): string {
  // A closed pool offers callers that it does not know nothing but joining.
  if (code === status.UNIMPLEMENTED) return 'it does not serve replication to this site';
  return grpcReason(details).slice(0, 300);
}
