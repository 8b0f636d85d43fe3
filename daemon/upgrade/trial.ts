// Runs a new version as a child of the starter, and ends it unless it works and is confirmed in time.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { daemonNodeFlags } from '../../proto/system/node-flags.ts';
import type { Heartbeat, ProgramFolder, UndoneRecord } from './program-folder.ts';

export const trialLimits = {
  /** Nacos drops copies after two silent minutes, and the watchdog of the unit kills the starter after 90 s. */
  workingMs: 60_000,
  confirmedMs: 300_000,
  stoppedMs: 10_000,
};
/** `exitCodes.temporary`, after which systemd starts the service again. */
const startAgain = 75;
const keptCharacters = 8_192;

/** Returns the exit code of the service. After the confirmation, that is the child's. */
export async function runTrial(
  folder: ProgramFolder,
  [node = '', ...args]: readonly string[],
  limits = trialLimits,
): Promise<number> {
  // It inherits the socket of systemd, so it reports its own readiness and feeds the watchdog.
  const child = spawn(node, [...daemonNodeFlags(), ...args], {
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
  let output = '';
  const keep = (text: string): void => void (output = (output + text).slice(-keptCharacters));
  for (const name of ['stdout', 'stderr'] as const) {
    process[name].on('error', () => undefined);
    child[name]?.setEncoding('utf8').on('data', (text: string) => {
      keep(text);
      process[name].write(text);
    });
  }

  const isOnTrial = (): boolean => folder.versionAt('tried') !== undefined;
  const end: { reason?: UndoneRecord['reason']; regressions?: unknown } = {};
  const undo = (reason: UndoneRecord['reason']): void => {
    if (!isOnTrial()) return;
    end.reason ??= reason;
    child.kill('SIGTERM');
    setTimeout(() => child.kill('SIGKILL'), limits.stoppedMs).unref();
  };
  const silence = setTimeout(undo, limits.workingMs, 'unresponsive').unref();
  const deadline = setTimeout(undo, limits.confirmedMs, 'unconfirmed').unref();
  child.on('message', (heartbeat: Heartbeat | null) => {
    if (end.reason !== undefined) return;
    end.regressions = heartbeat?.regressions;
    if (heartbeat?.isWorking === true) silence.refresh();
  });
  // The unit has `KillMode=process`, so only the starter gets them.
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, () => {
      end.reason = 'stopped';
      child.kill(signal);
    });
  }

  const closed = once(child, 'close').catch(() => undefined);
  const [code, signal] = (await once(child, 'exit').catch((error: unknown) => {
    keep(String(error));
    return [127];
  })) as [number | null, string?];
  for (const timer of [silence, deadline]) clearTimeout(timer);
  // Its own children may keep the pipes open.
  await Promise.race([closed, new Promise((resolve) => setTimeout(resolve, 500))]);

  const { reason = 'exited', regressions } = end;
  if (isOnTrial()) record(folder, { reason, exit: String(code ?? signal), regressions, output });
  else if (reason === 'exited') return code ?? startAgain;
  return reason === 'stopped' ? 0 : startAgain;
}

function record(folder: ProgramFolder, undone: UndoneRecord): void {
  try {
    writeFileSync(folder.at('undone.json'), JSON.stringify(undone));
  } catch {
    // The former version then reports the failure without its reason.
  }
}
