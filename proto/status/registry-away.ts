// The reasons for an unknown state at which a registry takes no writes.

const awayReasons: ReadonlySet<string> = new Set([
  ...['unreachable', 'refused-rights', 'server-error', 'bad-answer', 'driver-fault', 'replaced'],
]);

export function isAway(reason: string | undefined): boolean {
  return awayReasons.has(reason ?? '');
}
