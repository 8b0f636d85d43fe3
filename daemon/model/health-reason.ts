// The wire format of `ExportHealth.reason`. The replication protocol has one string for both the code of a registry's
// condition and its detail: `code: detail`. Reasons that do not come from a registry have no code.

export interface HealthReason {
  /** An `UnknownReason` of the origin, which may run a newer version with more of them. */
  readonly code: string | undefined;
  readonly detail: string;
}

export function encodeHealthReason(code: string, detail: string): string {
  return `${code}: ${detail}`;
}

export function decodeHealthReason(reason: string): HealthReason {
  const [, code, detail = reason] = /^([a-z-]+)(?:: (.*))?$/s.exec(reason) ?? [];
  return { code, detail };
}

/** The reason while a person has paused the export. */
export const pausedReason = encodeHealthReason('paused', 'an operator there has paused the export');

const failures: ReadonlySet<string | undefined> = new Set([
  'unreachable',
  'refused-rights',
  'server-error',
  'bad-answer',
  'driver-fault',
  'replaced',
]);

/** Whether the registry cannot be read at all, which waiting does not mend. */
export function isRegistryFailure(reason: string): boolean {
  return failures.has(decodeHealthReason(reason).code);
}
