// Runs `syncer lab`: several registries on consecutive ports, with simulated load.

import { every, systemClock, type Clock, type Timer } from '../support/clock.ts';
import { hostPort } from '../support/address.ts';
import { listenError } from '../support/listen-error.ts';
import { systemRandom, type Random } from '../support/random.ts';
import { startLabRegistry, type LabOptions, type LabRegistry } from './lab.ts';
import { startLoad, type Load, type LoadOptions } from './load.ts';

export interface RunLabOptions {
  /** Number of registries. Default 1. */
  readonly registries?: number;
  readonly host?: string;
  /** Port of the first registry. The others use the next ports. Default 30100; 0 picks free ports. */
  readonly port?: number;
  /** Options for every registry. They are named `sc-0`, `sc-1`, and so on. */
  readonly registry?: Omit<LabOptions, 'host' | 'port' | 'name' | 'clock' | 'random'>;
  /** Simulated applications for each registry. Their ids start with `sc0`, `sc1`, and so on. */
  readonly load?: Omit<LoadOptions, 'prefix'>;
  /** Seconds between two reports. Default 10; 0 turns them off. */
  readonly reportSeconds?: number;
}

export interface RunLabPorts {
  /** Called with each line of output. */
  readonly onLine: (line: string) => void;
  readonly clock?: Clock;
  readonly random?: Random;
}

export interface RunningLab {
  readonly registries: readonly LabRegistry[];
  readonly loads: readonly Load[];
  /** Stops the load and closes the registries. */
  close(): Promise<void>;
}

/** Starts the registries and their load. Closes everything and rejects if one of them fails. */
export async function runLab(options: RunLabOptions, ports: RunLabPorts): Promise<RunningLab> {
  const { onLine, clock = systemClock, random = systemRandom } = ports;
  const registries: LabRegistry[] = [];
  const loads: Load[] = [];
  let reporter: Timer | undefined;
  const close = async (): Promise<void> => {
    reporter?.cancel();
    await Promise.all(loads.map((load) => load.stop()));
    await Promise.all(registries.map((lab) => lab.close()));
  };
  try {
    const firstPort = options.port ?? 30_100;
    const host = options.host ?? '127.0.0.1';
    for (let index = 0; index < (options.registries ?? 1); index++) {
      const port = firstPort === 0 ? 0 : firstPort + index;
      const name = `sc-${String(index)}`;
      const lab = await startLabRegistry({
        ...options.registry,
        host,
        port,
        name,
        clock,
        random,
      }).catch((error: unknown) => {
        throw listenError(error as Error, hostPort(host, port), '--listen');
      });
      registries.push(lab);
      onLine(`registry sc-${String(index)} listens on ${lab.url}`);
    }
    if (options.load !== undefined) {
      for (const [index, lab] of registries.entries()) {
        const prefix = `sc${String(index)}`;
        loads.push(await startLoad(lab.url, { ...options.load, prefix }, { clock, random }));
        onLine(`sc-${String(index)} holds ${describe(loads[index])}`);
      }
    }
  } catch (error) {
    await close();
    throw error;
  }
  const intervalMs = (options.reportSeconds ?? 10) * 1000;
  const report = (): void => {
    for (const [index, load] of loads.entries()) onLine(`sc-${String(index)}: ${describe(load)}`);
  };
  if (intervalMs > 0 && loads.length > 0) reporter = every(clock, intervalMs, report);
  return { registries, loads, close };
}

function describe(load: Load | undefined): string {
  if (load === undefined) return 'nothing';
  const counts = load.statistics();
  const error = counts.lastError === undefined ? '' : `, last error: ${counts.lastError}`;
  return (
    `${counts.services} services, ${counts.instances} instances, ${counts.heartbeats} heartbeats, ` +
    `${counts.changes} changes, ${counts.restarts} restarts, ${counts.registeredAgain} registered again, ` +
    `${counts.errors} errors${error}`
  );
}
