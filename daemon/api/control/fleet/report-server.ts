// Receives the reports of managed sites on the RPC port.

import { Metadata, status, type handleClientStreamingCall } from '@grpc/grpc-js';
import { errorMessage } from '../../../../proto/error-message.ts';
import {
  ManagerServiceService,
  type ReportRequest,
  type ReportResponse,
} from '../../../../proto/gen/syncer/manager/v1/manager.ts';
import type { MemberChannels } from '../../../mesh/member-channels.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import type { Forwarder } from './forwarder.ts';
import type { ManagedSites } from './managed-sites.ts';
import { callBackHandler } from './reach.ts';
import { decodeUntrusted } from './untrusted.ts';

/** Enough for 1,000 peers and 20 long conditions. */
const largestReportBytes = 128 * 1024;
/** A site that sends faster has to wait. */
const minIntervalMs = 250;

const definition = {
  ...ManagerServiceService,
  report: {
    ...ManagerServiceService.report,
    requestDeserialize(bytes: Buffer): ReportRequest {
      if (bytes.length > largestReportBytes) throw new RangeError('the report is too large');
      return decodeUntrusted(ManagerServiceService.report.requestDeserialize, bytes);
    },
  },
};

export function serveReports(
  channels: MemberChannels,
  sites: ManagedSites,
  forwarder: Forwarder,
  clock: Clock,
  closing: AbortSignal,
): void {
  const callBack = callBackHandler(channels, sites, forwarder, closing);
  async function* paced(messages: AsyncIterable<ReportRequest>): AsyncIterable<ReportRequest> {
    for await (const message of messages) {
      yield message;
      await sleep(clock, minIntervalMs);
    }
  }
  const report: handleClientStreamingCall<ReportRequest, ReportResponse> = (call, callback) => {
    const root = channels.rootAt(call.getPeer());
    const site = channels.roster.siteOf(root);
    if (site === undefined || closing.aborted) {
      callback({ code: site === undefined ? status.PERMISSION_DENIED : status.UNAVAILABLE });
      return;
    }
    call.sendMetadata(new Metadata());
    sites
      .receive({ site, root }, paced(call), () => callback(null, {}))
      .catch((error: unknown) => callback({ code: status.ABORTED, details: errorMessage(error) }));
  };
  channels.serve({ members: (server) => server.addService(definition, { report, callBack }) });
}
