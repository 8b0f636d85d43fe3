// What the transport shares with its users, and what it needs of a closed pool and of the links.

import type { ChannelCredentials } from '@grpc/grpc-js';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { SecureContextOptions, TLSSocket } from 'node:tls';

/** One syncer of a site. Sites behind different routers may have the same address. */
export interface Endpoint {
  readonly site: string;
  /** `host:port` of its RPC. */
  readonly address: string;
}

/** Who is at the other end of a connection, by its certificate. */
export interface Identity {
  /** The root that signed the certificate; empty if it is none of the pool. */
  readonly root: string;
  /** `undefined` if it belongs to no site of the pool. */
  readonly site: string | undefined;
  /** Why not, worded for the other end. */
  readonly refused: string | undefined;
}

export type UncheckedTls = SecureContextOptions & { readonly rejectUnauthorized: false };

export type ShownCertificate = Pick<TLSSocket, 'getPeerX509Certificate'>;

export interface HandOff {
  /** Its ALPN name. */
  readonly protocol: string;
  /** Gets a connection that nobody has checked, and the bytes that were read from it. */
  take(socket: Socket, head: Buffer): void;
}

/** One way to get a new TCP connection with a member. */
export interface Hop {
  readonly site: string;
  /** The id of its run. */
  readonly member: string;
  /** Missing if it has to be asked to dial. */
  readonly address?: string;
  readonly preferProxy?: boolean;
}

/** Decides who belongs to a closed pool. */
export interface Trust {
  /** False while an open pool is being closed, and some members have no certificate yet. */
  isClosed(): boolean;
  /** Returns the TLS settings for a connection with one site, or with any. */
  tls(site?: string): SecureContextOptions;
  /** Returns TLS settings that accept any certificate, so the caller must `identify` the other end. */
  uncheckedTls(): UncheckedTls;
  identify(shown: ShownCertificate): Identity;
  siteOf(root: string): string | undefined;
  /** Reports changes of the members. */
  onChange(listener: () => void): () => void;
}

/** Decides who takes part where no certificate does. */
export interface HostCheck {
  admits(host: string): boolean;
  /** Returns what to dial for an address of a site. Rejects if that is not admitted. */
  admittedAddress(address: string, site: string): Promise<string>;
  /** Notes a syncer that was turned away, so that an operator can admit it. */
  refused(site: string, host: string): void;
  onChange(listener: () => void): () => void;
}

export interface Tunnel {
  /** The RPC address of the syncer at the other end. */
  readonly address: string;
  /** The sites that pass it on, the nearest first. Empty if it only runs over a link of ours. */
  readonly relays: readonly string[];
}

/** A way to a syncer over the links. */
export interface TunnelRoute extends Pick<Tunnel, 'relays'> {
  /** Equal for two routes over the same links. */
  readonly id: string;
  /** Opens a tunnel to its RPC port. `failure` says why a relay or a link has closed it. */
  open(): Duplex & { readonly failure: string | undefined };
}

export interface Path {
  /** What to dial: the syncer's address, or the local end of the tunnel. */
  readonly address: string;
  readonly tunnel?: Tunnel;
  /** Aborts, with a text as its reason, once another path is better. */
  readonly superseded?: AbortSignal;
  /** Returns why the tunnel has broken, which the connection in it cannot tell. */
  failure?(): string | undefined;
}

/** What a gRPC client needs, which can only dial an address and cannot use a given stream. */
export interface Channel extends Path {
  /** The IP address to dial, if `address` has several. */
  readonly target?: string;
  readonly credentials: ChannelCredentials;
  /** In a closed pool, the credentials let only this site answer. */
  readonly identity?: Pick<Identity, 'site'> | undefined;
}

export interface Caller {
  /** `host:port` from which it is connected. */
  readonly address: string;
  /** `undefined` where no certificate of a closed pool is needed. The name that it gives is then believed. */
  readonly identity: Identity | undefined;
  readonly tunnel: Tunnel | undefined;
}

/** What the port serves over HTTP/1.1. While nothing is offered, it does not speak that protocol. */
export interface Downloads {
  isOffered(): boolean;
  /** `onDownload` lifts the time limit for callers that are no members. */
  take(socket: TLSSocket, onDownload: () => void): void;
}
