// Converts frames to bytes and back (proto/syncer/replication/v1/replication.proto). Everything
// from a peer is checked here, so that the returned values are within their limits.

import { Buffer } from 'node:buffer';
import {
  ExporterFrame as ExporterMessage,
  ImporterFrame as ImporterMessage,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type {
  ExporterFrame as ExporterUnion,
  Heartbeat as HeartbeatMessage,
  Predecessors,
  Relayed as MirroredMessage,
} from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { bucketCount, longestAbsenceMs } from '../../model/records.ts';
import { maxPredecessors } from '../../model/succession.ts';
import { FrameError } from './frame-error.ts';
import { name, optionalName, optionalTime, shorten, time } from './frame-fields.ts';
import type {
  ExporterContent,
  ExporterFrame,
  HeartbeatContent,
  ImporterFrame,
  MirroredPart,
} from './frames.ts';
import { endCode } from './grpc-service.ts';
import { quietGridMs } from './limits.ts';
import { decodeRecordFrame } from './record-decoding.ts';
import { encodeRecordFrame } from './record-encoding.ts';
import { follower, healthMessage, decodeHealth, importReport, maxSites } from './report-codec.ts';

export function encodeExporterFrame(frame: ExporterFrame): Buffer {
  if (frame.type === 'records' || frame.type === 'bucket-content') return encodeRecordFrame(frame);
  return asBuffer(
    ExporterMessage.encode({ sequence: frame.sequence, frame: exporterUnion(frame) }).finish(),
  );
}

/** Decodes a frame of the exporter. Throws `FrameError`. */
export function decodeExporterFrame(bytes: Uint8Array): ExporterFrame {
  const withRecords = decodeRecordFrame(bytes);
  if (withRecords !== undefined) {
    if (withRecords.type === 'bucket-content') checkBucket(withRecords.bucket);
    return withRecords;
  }
  const message = parse(() => ExporterMessage.decode(bytes));
  return { sequence: message.sequence, ...exporterContent(message.frame) };
}

export function encodeImporterFrame(frame: ImporterFrame): Buffer {
  return asBuffer(ImporterMessage.encode({ frame: importerUnion(frame) }).finish());
}

/** Decodes a frame of the importer. Throws `FrameError`. */
export function decodeImporterFrame(bytes: Uint8Array): ImporterFrame {
  const { frame } = parse(() => ImporterMessage.decode(bytes));
  switch (frame?.$case) {
    case 'hello': {
      const { hello } = frame;
      return {
        type: 'hello',
        cluster: name('cluster', hello.cluster),
        node: name('node', hello.node),
        registry: optionalName('registry', hello.registry),
        versionMin: hello.versionMin,
        versionMax: hello.versionMax,
        position:
          hello.epoch === ''
            ? undefined
            : { epoch: name('epoch', hello.epoch), revision: hello.revision },
        windowBytes: hello.windowBytes,
        wantedCluster: name('wanted_cluster', hello.wantedCluster),
        ...(hello.heedsAccessLists === true && { heedsAccessLists: true }),
        ...predecessorsOf(hello.predecessors),
      };
    }
    case 'acknowledge':
      return { type: 'acknowledge', sequence: frame.acknowledge.sequence };
    case 'bucketRequest': {
      const { buckets } = frame.bucketRequest;
      if (buckets.length > bucketCount) {
        throw new FrameError(`request of ${buckets.length} buckets`);
      }
      buckets.forEach(checkBucket);
      return { type: 'bucket-request', buckets };
    }
    case 'snapshotRequest':
      return { type: 'snapshot-request', reason: shorten(frame.snapshotRequest.reason) };
    case 'echo':
      return {
        type: 'echo',
        senderTimeMs: time('sender_time_ms', frame.echo.senderTimeMs),
        receiverTimeMs: time('receiver_time_ms', frame.echo.receiverTimeMs),
        provenEqual: frame.echo.provenEqual,
        report: importReport(frame.echo.report),
        followers: frame.echo.followers.slice(0, maxSites).map(follower),
        ...(frame.echo.wantsDigests === true ? { wantsDigests: true } : {}),
        ...(frame.echo.wantsHeartbeats === true ? { wantsHeartbeats: true } : {}),
        ...(frame.echo.sameCoverage === true ? { sameCoverage: true } : {}),
        ...intervalOf(frame.echo),
      };
    case 'relayed':
      return mirroredPart(frame.relayed);
    case undefined:
      throw new FrameError('importer frame without a content that is known');
  }
}

function mirroredMessage({ stream, content }: MirroredPart): MirroredMessage {
  return 'code' in content
    ? { stream, frame: Buffer.alloc(0), endCode: content.code, endReason: content.reason }
    : { stream, frame: content, endCode: '', endReason: '' };
}

function mirroredPart({ stream, frame, endCode: code, endReason }: MirroredMessage): MirroredPart {
  const end = { code: endCode(code) ?? 'lost', reason: shorten(endReason) };
  return { type: 'mirrored', stream, content: code === '' ? frame : end };
}

type Plain = Exclude<ExporterContent, { type: 'records' | 'bucket-content' }>;

function exporterUnion(frame: Plain): ExporterUnion['frame'] {
  switch (frame.type) {
    case 'hello': {
      const { position, ...hello } = frame;
      return {
        $case: 'hello',
        hello: { ...hello, ...position, ...predecessorsMessage(frame.predecessors) },
      };
    }
    case 'snapshot-begin':
      return {
        $case: 'snapshotBegin',
        snapshotBegin: {
          ...frame.position,
          records: frame.records,
          payloadBytes: frame.payloadBytes,
        },
      };
    case 'snapshot-end':
      return {
        $case: 'snapshotEnd',
        snapshotEnd: {
          ...frame.position,
          digests: [...frame.digests],
          health: healthMessage(frame.health),
        },
      };
    case 'heartbeat':
      return {
        $case: 'heartbeat',
        heartbeat: {
          ...frame.position,
          senderTimeMs: frame.senderTimeMs,
          health: healthMessage(frame.health),
          digests: [...(frame.digests ?? [])],
          checksum: frame.checksum,
          intervalMs: frame.intervalMs,
          roundTripMs: frame.roundTripMs,
          clockOffsetMs: frame.clockOffsetMs,
        },
      };
    case 'goodbye':
      return {
        $case: 'goodbye',
        goodbye: { leaving: frame.leaving, reason: frame.reason, awayForMs: frame.awayForMs },
      };
    case 'mirrored':
      return { $case: 'relayed', relayed: mirroredMessage(frame) };
  }
}

function exporterContent(frame: ExporterUnion['frame']): Plain {
  switch (frame?.$case) {
    case 'hello': {
      const { hello } = frame;
      return {
        type: 'hello',
        cluster: name('cluster', hello.cluster),
        node: name('node', hello.node),
        registry: optionalName('registry', hello.registry),
        registryKind: optionalName('registry_kind', hello.registryKind),
        version: hello.version,
        versionMin: hello.versionMin,
        versionMax: hello.versionMax,
        position: { epoch: optionalName('epoch', hello.epoch), revision: hello.revision },
        relays: hello.relays,
        ...(hello.knowsCalls === true && { knowsCalls: true }),
        ...predecessorsOf(hello.predecessors),
      };
    }
    case 'snapshotBegin': {
      const { epoch, revision, records, payloadBytes } = frame.snapshotBegin;
      return {
        type: 'snapshot-begin',
        position: { epoch: name('epoch', epoch), revision },
        records,
        payloadBytes,
      };
    }
    case 'snapshotEnd': {
      const { epoch, revision, digests, health } = frame.snapshotEnd;
      return {
        type: 'snapshot-end',
        position: { epoch: name('epoch', epoch), revision },
        digests: digestList(digests),
        health: decodeHealth(health),
      };
    }
    case 'heartbeat':
      return heartbeatContent(frame.heartbeat);
    case 'goodbye':
      return {
        type: 'goodbye',
        leaving: frame.goodbye.leaving,
        reason: shorten(frame.goodbye.reason),
        ...awayOf(frame.goodbye.awayForMs),
      };
    case 'relayed':
      return mirroredPart(frame.relayed);
    case 'records':
    case 'bucketContent':
    case undefined:
      throw new FrameError('exporter frame without a content that is known');
  }
}

function predecessorsMessage(names: readonly string[] | undefined) {
  return { predecessors: names && { names: [...names] } };
}

function predecessorsOf(message: Predecessors | undefined) {
  const names = message?.names.slice(0, maxPredecessors);
  return names && { predecessors: names.map((site) => name('predecessors', site)) };
}

function heartbeatContent(beat: HeartbeatMessage): HeartbeatContent {
  return {
    type: 'heartbeat',
    // Empty until the exporter has read its log.
    position: { epoch: optionalName('epoch', beat.epoch), revision: beat.revision },
    senderTimeMs: time('sender_time_ms', beat.senderTimeMs),
    health: decodeHealth(beat.health),
    digests: beat.digests.length === 0 ? undefined : digestList(beat.digests),
    ...(beat.checksum === undefined ? {} : { checksum: beat.checksum }),
    ...intervalOf(beat),
    roundTripMs: optionalTime('round_trip_ms', beat.roundTripMs),
    clockOffsetMs: optionalTime('clock_offset_ms', beat.clockOffsetMs),
  };
}

function intervalOf({ intervalMs }: Pick<HeartbeatMessage, 'intervalMs'>): {
  readonly intervalMs?: number;
} {
  if (intervalMs === undefined) return {};
  if (intervalMs < quietGridMs) {
    throw new FrameError(`'interval_ms' is ${intervalMs}; at least ${quietGridMs} are needed`);
  }
  return { intervalMs };
}

function importerUnion(frame: ImporterFrame): ImporterMessage['frame'] {
  switch (frame.type) {
    case 'hello': {
      const { position, ...hello } = frame;
      return {
        $case: 'hello',
        hello: {
          ...hello,
          epoch: position?.epoch ?? '',
          revision: position?.revision ?? 0,
          ...predecessorsMessage(frame.predecessors),
        },
      };
    }
    case 'acknowledge':
      return { $case: 'acknowledge', acknowledge: { sequence: frame.sequence } };
    case 'bucket-request':
      return { $case: 'bucketRequest', bucketRequest: { buckets: [...frame.buckets] } };
    case 'snapshot-request':
      return { $case: 'snapshotRequest', snapshotRequest: { reason: frame.reason } };
    case 'echo': {
      const { type: _, followers, ...echo } = frame;
      return { $case: 'echo', echo: { ...echo, followers: [...followers] } };
    }
    case 'mirrored':
      return { $case: 'relayed', relayed: mirroredMessage(frame) };
  }
}

function digestList(digests: readonly number[]): readonly number[] {
  if (digests.length !== bucketCount) {
    throw new FrameError(`${digests.length} digests instead of ${bucketCount}`);
  }
  if (digests.some((digest) => digest >= 2 ** 52)) {
    throw new FrameError('digest of more than 52 bits');
  }
  return digests;
}

function checkBucket(bucket: number): void {
  if (bucket >= bucketCount) throw new FrameError(`bucket ${bucket} of ${bucketCount}`);
}

function parse<T>(decode: () => T): T {
  try {
    return decode();
  } catch (cause) {
    throw new FrameError('bytes that are no frame of syncer.replication.v1', { cause });
  }
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Returns an announced absence, or nothing if it is invalid. */
function awayOf(forMs: number | undefined): { readonly awayForMs?: number } {
  return forMs !== undefined && forMs > 0 && forMs <= longestAbsenceMs ? { awayForMs: forMs } : {};
}
