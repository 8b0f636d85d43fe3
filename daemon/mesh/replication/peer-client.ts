// The streams that we open. Subscribe pulls a peer's export, and Push sends it ours.

import { Client } from '@grpc/grpc-js';
import type { ChannelOptions, MethodDefinition, ServiceError } from '@grpc/grpc-js';
import type {} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { ExportRecord } from '../../model/records.ts';
import { pingOptions } from '../transport/grpc-servers.ts';
import type { Channel } from '../transport/types.ts';
import type { ExporterPort } from './exporter-session.ts';
import type { ExporterFrame, ImporterFrame, StreamEnd } from './frames.ts';
import {
  decodeExporterFrame,
  decodeImporterFrame,
  encodeExporterFrame,
  encodeImporterFrame,
} from './frame-codec.ts';
import { channelOptions, replicationService } from './grpc-service.ts';
import type { ImporterPort } from './importer-session.ts';
import type { ReplicationLimits } from './limits.ts';
import { lookupRecord } from './lookup.ts';
import type { LookupAnswer, LookupQuery } from './lookup.ts';
import { runCall } from './stream-binding.ts';
import type { OpenedSession } from './stream-binding.ts';

export interface PeerClientOptions extends Channel {
  readonly limits: ReplicationLimits;
}

/** How long a member has to accept a connection. */
const reachableMs = 5_000;

/** Returns whether a member accepts connections. */
export function isReachable(options: PeerClientOptions): Promise<boolean> {
  return withClient(options, (client) => {
    return new Promise((resolve) => {
      client.waitForReady(Date.now() + reachableMs, (error) => resolve(error === undefined));
    });
  });
}

/** Runs an importer session on a Subscribe stream. Resolves with its end. */
export function subscribe(
  options: PeerClientOptions,
  open: (port: ImporterPort) => OpenedSession<ExporterFrame> | StreamEnd,
): Promise<StreamEnd> {
  return withClient(options, (client) => {
    const { path, requestSerialize, responseDeserialize } = replicationService.subscribe;
    const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    return runCall(
      call,
      { open, encode: encodeImporterFrame, decode: decodeExporterFrame },
      options,
    );
  });
}

/** Runs an exporter session on a Push stream. Resolves with its end. */
export function push(
  options: PeerClientOptions,
  open: (port: ExporterPort) => OpenedSession<ImporterFrame> | StreamEnd,
): Promise<StreamEnd> {
  return withClient({ ...options, more: pingOptions }, (client) => {
    const { path, requestSerialize, responseDeserialize } = replicationService.push;
    const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    return runCall(
      call,
      { open, encode: encodeExporterFrame, decode: decodeImporterFrame },
      options,
    );
  });
}

/** A peer cannot make us hold more than this. */
const maxServices = 50_000;

/** Returns the matching services of a peer's export, which come first, and up to `limit` instances. Rejects with the gRPC error. */
export function lookupRecords(
  options: PeerClientOptions,
  query: LookupQuery & { readonly site: string },
  limit: number,
  timeoutMs: number,
): Promise<LookupAnswer> {
  const deadline = Date.now() + timeoutMs;
  return withClient(options, async (client) => {
    const records: ExportRecord[] = [];
    let [pageToken, services] = ['', 0];
    for (;;) {
      const request = { ...query, pageToken, pageSize: limit + 2 * services - records.length };
      const page = await unary(client, replicationService.lookup, request, deadline);
      records.push(...page.records.map(lookupRecord));
      services = Math.min(maxServices, records.filter(({ kind }) => kind === 'service').length);
      if (page.nextPageToken <= pageToken || records.length >= services + limit) {
        const { total, keptBack } = page;
        return { records: records.slice(0, services + limit), total, keptBack };
      }
      pageToken = page.nextPageToken;
    }
  });
}

/** Makes one call that has one answer. */
export function askOnce<Request, Response>(
  options: PeerClientOptions,
  method: MethodDefinition<Request, Response>,
  request: Request,
  timeoutMs: number,
): Promise<Response> {
  const deadline = Date.now() + timeoutMs;
  return withClient({ ...options, more: pingOptions }, (client) =>
    unary(client, method, request, deadline),
  );
}

function unary<Request, Response>(
  client: Client,
  { path, requestSerialize, responseDeserialize }: MethodDefinition<Request, Response>,
  request: Request,
  deadline: number,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
      { deadline },
      (error: ServiceError | null, response?: Response) => {
        if (error !== null) reject(error);
        else if (response === undefined) reject(new Error('a call without an answer'));
        else resolve(response);
      },
    );
  });
}

async function withClient<T>(
  {
    address,
    target = address,
    credentials,
    limits,
    more,
  }: PeerClientOptions & { readonly more?: ChannelOptions },
  use: (client: Client) => Promise<T>,
): Promise<T> {
  const client = new Client(target, credentials, {
    // An ingress may route by the name.
    ...(target !== address && { 'grpc.default_authority': address }),
    ...channelOptions(limits),
    ...more,
  });
  try {
    return await use(client);
  } finally {
    client.close();
  }
}
