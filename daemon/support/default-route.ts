// Reads the IPv4 default route from the system's routing table. Node has no API for it.

import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { win32 } from 'node:path';
import { promisify } from 'node:util';

const timeoutMs = 5_000;

/**
 * Returns where the default route leaves this machine: the name of an adapter or, on Windows, its address.
 * `undefined` if there is no such route, or the table cannot be read.
 */
export async function defaultRoute(): Promise<string | undefined> {
  try {
    switch (process.platform) {
      case 'linux':
        // Unlike /proc/net, this path also exists under systemd's ProcSubset=pid.
        return parseLinuxRoutes(await readFile('/proc/self/net/route', 'utf8'));
      case 'win32': {
        const program = win32.join(process.env.SystemRoot ?? 'C:\\Windows', 'System32/route.exe');
        return parseWindowsRoutes(await runForOutput(program, ['print', '-4', '0.0.0.0']));
      }
      default:
        return parseBsdRoute(await runForOutput('/sbin/route', ['-n', 'get', 'default']));
    }
  } catch {
    return undefined;
  }
}

/** The columns are Iface, Destination, Gateway, Flags, RefCnt, Use, Metric and Mask. */
export function parseLinuxRoutes(table: string): string | undefined {
  return lowestMetric(table.matchAll(/^(\S+)\s+0{8}(?:\s+\S+){4}\s+(\d+)\s+0{8}\s/gm));
}

/** The columns are destination, mask, gateway, interface and metric. The gateway may be a translated "On-link". */
export function parseWindowsRoutes(table: string): string | undefined {
  return lowestMetric(table.matchAll(/^ *0\.0\.0\.0 +0\.0\.0\.0 +\S.*? +([\d.]{7,}) +(\d+) *$/gm));
}

export function parseBsdRoute(output: string): string | undefined {
  return /^\s*interface: (\S+)/m.exec(output)?.[1];
}

function lowestMetric(routes: Iterable<RegExpExecArray>): string | undefined {
  return [...routes].sort((a, b) => Number(a[2]) - Number(b[2]))[0]?.[1];
}

async function runForOutput(program: string, args: readonly string[]): Promise<string> {
  const options = { timeout: timeoutMs, windowsHide: true };
  return (await promisify(execFile)(program, args, options)).stdout;
}
