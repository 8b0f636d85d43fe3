// What the suite needs of a framework.

import type { JavaProcess } from '../../support/java-process.ts';

/** Where registries and syncers listen. */
export const loopback = '127.0.0.1';
/** The app of the ServiceComb applications. */
export const app = 'shop';
/** How often callers ask their registry. */
export const pullMs = 1_000;

export interface Registry {
  readonly kind: string;
  readonly url: string;
  readonly port: number;
  close(): Promise<void>;
}

export interface Build {
  readonly version: string;
  /** The first contract has the operation `who`. The extended one also has `more`. */
  readonly contract: 'first' | 'extended';
}

export type Operation = 'who' | 'more';

export interface Deployment {
  readonly registry: Registry;
  readonly name: string;
  readonly host: string;
  /** It is also the answer to every call. */
  readonly port: number;
  /** Absent for an application that only calls. */
  readonly build?: Build;
  /** After this time, a call of Spring Cloud fails. By default it waits. */
  readonly callLimitMs?: number;
}

export interface Application {
  /** Makes one call without retries, and returns the answer. */
  call(service: string, operation: Operation): Promise<string>;
  setInService(isInService: boolean): Promise<void>;
  kill(): Promise<void>;
}

export interface Framework {
  /** Why it cannot run here, or `undefined`. */
  readonly missing: string | undefined;
  /** Its name in the answers of `why`. Only a ServiceCenter knows the frameworks of callers. */
  readonly knownAs?: string;
  startRegistry(): Promise<Registry>;
  start(deployment: Deployment): Promise<Application>;
  /** Returns what callers ask for, if that is not the application's name. */
  subjectOf?(name: string): string;
}

export function flagsOf(settings: Readonly<Record<string, unknown>>, prefix = ''): string[] {
  return Object.entries(settings).map(([key, value]) => `--${prefix}${key}=${String(value)}`);
}

export function callsOf(program: JavaProcess): Application['call'] {
  return async (service, operation) =>
    String(await program.ask('call', { service, path: `/${operation}` }));
}
