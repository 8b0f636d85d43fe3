// The interface of a site, which is the same for all kinds of registry.

import type { RegistryContent } from '../../support/checker/read-registry.ts';
import type { Natives } from './natives.ts';

export type Kind = 'servicecenter' | 'eureka' | 'nacos' | 'consul' | 'zookeeper';

/** An application with the fields that every kind of registry supports. */
export interface NativeWish {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** At a Eureka, the next port is also registered, with TLS, unless this is set. */
  readonly isPlainOnly?: boolean;
  /** Registered in the usual way of the registry. */
  readonly version?: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly leaseSeconds?: number;
}

/** The applications of one registry. */
export interface Applications {
  readonly natives: Natives;
  /** Returns the contents of the registry. */
  read(): Promise<RegistryContent>;
  /** Registers an application and returns its id (`serviceId/instanceId`). */
  register(wish: NativeWish): Promise<string>;
}

export interface KindOfSite extends Applications {
  readonly kind: Kind;
  /** The address for the syncer. This connection can be cut. */
  readonly address: string;
  /** The address for applications. */
  readonly url: string;
  readonly flags: readonly string[];
  /** Restarts the registry without its data. */
  forget(): Promise<void>;
  /** Cuts the syncer off from the registry. Applications still reach it. */
  cut(): Promise<void>;
  mend(): Promise<void>;
  close(): Promise<void>;
}
