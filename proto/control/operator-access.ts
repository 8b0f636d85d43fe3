// How operators reach the control API of the system service without elevation (proto/service/README.md).

import { readFile } from 'node:fs/promises';
import { credentials, type ChannelCredentials, type ChannelOptions } from '@grpc/grpc-js';
import { grpcTarget, namedControlAddress, type OperatorAccess } from './address.ts';
import { probeControl } from './probe.ts';

/** The content of the credentials file. Both sides present this certificate, and trust no other. */
export interface OperatorCredentials {
  /** On 127.0.0.1. */
  readonly port: number;
  readonly certificate: string;
  readonly key: string;
}

/** The arguments of a gRPC client. */
export interface Endpoint {
  readonly target: string;
  readonly credentials: ChannelCredentials;
  readonly options?: ChannelOptions;
}

/** Returns `undefined` if this user is no operator, or if the daemon offers no such access. */
export async function operatorEndpoint(access: OperatorAccess): Promise<Endpoint | undefined> {
  if (access.kind === 'group-socket') {
    const { outcome, path } = await probeControl(namedControlAddress(access.path));
    if (outcome !== 'open') return undefined;
    return { target: grpcTarget(path), credentials: credentials.createInsecure() };
  }
  try {
    const text = await readFile(access.path, 'utf8');
    const { port, certificate, key } = JSON.parse(text) as OperatorCredentials;
    const pem = Buffer.from(certificate);
    return {
      target: `ipv4:127.0.0.1:${port}`,
      credentials: credentials.createSsl(pem, Buffer.from(key), pem, {
        checkServerIdentity: () => undefined,
      }),
      options: {
        // TLS allows no IP address as a server name.
        'grpc.ssl_target_name_override': 'localhost',
        'grpc.enable_http_proxy': 0,
      },
    };
  } catch {
    // The caller falls back to the daemon's own address, which tells a stopped daemon from a closed one.
    return undefined;
  }
}
