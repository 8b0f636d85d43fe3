// First imports into a lab: how their cost grows with the number of copies and services.

import type { BenchContext, Figure } from '../bench.ts';
import { measureImport } from '../import/measure.ts';
import { startCountingLab } from '../leases/counting-lab.ts';
import { release } from '../release.ts';
import { round } from '../statistics.ts';

const usualServices = { full: 5_000, quick: 200 };
const sizes = { full: [1_500, 15_000, 150_000, 600_000], quick: [1_500] };
/** The most memory, in MB, for so many copies of 500 services. */
const memoryGoals = [
  { copies: 15_000, atMost: 250 },
  { copies: 30_000, atMost: 300 },
  { copies: 150_000, atMost: 550 },
];

export async function growthOfCopies(context: BenchContext) {
  const services = usualServices[context.quick ? 'quick' : 'full'];
  const usual = await importInto(context, services);
  const large = await importInto(context, 10 * services);
  const figure = (what: string, unit: string, field: keyof typeof usual.perCopy): Figure => ({
    name: `import of ${sizeOf(large)}, ${what} per copy`,
    unit,
    measured: large.perCopy[field],
    limit: { of: sizeOf(usual), value: usual.perCopy[field] },
    goal: { timesLimit: 1.2 },
  });
  return {
    imports: [usual, large],
    figures: [
      figure('time', 'ms', 'ms'),
      figure('processor time', 'ms', 'processorMs'),
      figure('most memory', 'KB', 'rssPeakKb'),
    ],
  };
}

/** The manual's sizing table, with 20 instances in each service. */
export async function sizing(context: BenchContext) {
  const imports = [];
  for (const copies of sizes[context.quick ? 'quick' : 'full']) {
    imports.push(await importInto(context, copies / 20, 20));
  }
  return imports;
}

/** Peak memory and processor time of imports by this version and by the last release, in turns. */
export async function memoryBesideRelease(context: BenchContext): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const { copies, atMost } of memoryGoals.slice(0, context.quick ? 1 : undefined)) {
    const released = await importInto(context, 500, copies / 500, release.program());
    const own = await importInto(context, 500, copies / 500);
    const name = `import of ${sizeOf(own)}`;
    figures.push(
      {
        name: `${name}, most memory`,
        unit: 'MB',
        measured: own.rssPeakMb,
        limit: { of: release.name, value: released.rssPeakMb },
        goal: { atMost },
      },
      {
        name: `${name}, processor time per copy`,
        unit: 'ms',
        measured: own.perCopy.processorMs,
        limit: { of: release.name, value: released.perCopy.processorMs },
      },
    );
  }
  return figures;
}

async function importInto(
  context: BenchContext,
  services: number,
  instancesPerService = 6,
  program?: string,
) {
  await using lab = await startCountingLab();
  const measured = await measureImport(context, lab, { services, instancesPerService }, program);
  const { instances: copies, seconds, rssPeakMb } = measured;
  return {
    copies,
    services,
    seconds: round(seconds),
    rssPeakMb,
    perCopy: {
      ms: round((seconds * 1000) / copies, 3),
      processorMs: round(measured.cpuMs / copies, 3),
      labProcessorMs: round(measured.registryCpuMs / copies, 3),
      rssPeakKb: round((rssPeakMb * 1024) / copies),
    },
  };
}

function sizeOf({ copies, services }: { copies: number; services: number }): string {
  return `${copies.toLocaleString('en')} copies of ${services.toLocaleString('en')} services`;
}
