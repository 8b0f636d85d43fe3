// The copies that consumers here call through the pool.

import type { CallDestination } from '../../model/calls.ts';
import type { Reason } from '../../model/reason.ts';
import type { ServiceKey } from '../../model/service.ts';

export interface ImportedCalls {
  /** False without a closed pool with links. Then no such copy is in service. */
  readonly isAvailable: boolean;
  /** The host in the copies; empty while it is not known. */
  readonly address: string;
  /** It was an address of this machine, and no longer is. */
  readonly isAddressGone?: boolean;
  /** Set if only this machine may call: the host of a native instance on another machine, which cannot call the copies. */
  readonly remoteNative: string | undefined;
  /** Dubbo dials the network address of its machine instead of loopback, and the ports are not open there. */
  readonly hasDubboOnLoopback: boolean;
  /** Ports that a new copy could get now, and those that were freed less than an hour ago. */
  readonly freePorts: number;
  readonly restingPorts: number;
  /** Ports of copies that the gateway cannot open, for example because `address` is not of this machine. */
  readonly failedPorts: number;
  readonly sites: readonly CalledSite[];
}

export interface CalledSite {
  readonly site: string;
  /** Under the names that the site exports. `isAllowed` is `undefined` until the site has said so. */
  readonly services: readonly (ServiceKey & { readonly isAllowed: boolean | undefined })[];
  /** Why it cannot consent at all, as in `CallConsent`. */
  readonly unable?: 'unsupported' | 'mirrored' | 'unconfirmed' | undefined;
  readonly ports: number;
  /** Those that should be here, including `outOfService`. */
  readonly copies: number;
  /** For lack of a path, an open port or consent. */
  readonly outOfService: number;
  /** Instances that get no copy, or keep their former one, because no port is free. */
  readonly withoutPort: number;
}

/** The way of a call to one endpoint of a copy. */
export interface CallChain {
  /** Where consumers connect; `undefined` if it has no port. */
  readonly local: { readonly host: string; readonly port: number } | undefined;
  readonly destination: CallDestination;
  /** `host:port`, as its site exports it. */
  readonly original: string;
  /** `undefined` until its site has said so. */
  readonly isAllowed: boolean | undefined;
  /** Why the copy is out of service, or left out. */
  readonly obstacle: Reason | undefined;
}
